"""A dead worker's task waits although the other one is idle."""

CHECK = "hunt.tasks_repaired"
REPLACE = [("remove(worker)\n        return self.hand_out()", "remove(worker)\n        return {}")]
