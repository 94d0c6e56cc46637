# mypy: disallow_untyped_defs=False
"""The five buggy classes of the bug hunt, exactly as exercise 3.7 shows them.

A learner's schedule runs against these copies, because the learner edits the ones in the notebook. `rules.py` has their
guarantees.
"""


class TaskController:
    """Assign tasks to workers. Each method returns the new assignments as {worker: task}."""

    def __init__(self, workers):
        self.idle = list(workers)
        self.waiting = []
        self.running = {}

    def submit(self, task):
        self.waiting.append(task)
        return self.hand_out()

    def finished(self, worker):
        del self.running[worker]
        self.idle.append(worker)
        return self.hand_out()

    def died(self, worker):
        if worker in self.running:
            self.waiting.append(self.running.pop(worker))
        else:
            self.idle.remove(worker)
        return self.hand_out()

    def hand_out(self):
        orders = {}
        while self.waiting:
            task = self.waiting.pop(0)
            if self.idle:
                worker = self.idle.pop(0)
                self.running[worker] = orders[worker] = task
        return orders


class Replica:
    """Apply the primary's writes. They arrive in order, but any of them may be redelivered later."""

    def __init__(self):
        self.data = {}
        self.last_s = 0

    def apply(self, number, at_s, key, value):
        if at_s > self.last_s:
            self.data[key] = value
            self.last_s = at_s

    def read(self, key):
        return self.data.get(key)


class LagMonitor:
    """Track replication lag: the age, in seconds, of the oldest write the replica hasn't applied."""

    def __init__(self):
        self.written_s = []
        self.replayed = 0

    def wrote(self, now_s):
        self.written_s.append(now_s)

    def replay(self):
        self.replayed += 1

    def lag_s(self, now_s):
        if self.replayed == len(self.written_s):
            return 0
        if self.replayed == 0:
            return now_s - self.written_s[0]
        return self.written_s[-1] - self.written_s[self.replayed - 1]


class TextJoiner:
    """Assemble a document from parts translated by different workers."""

    def __init__(self):
        self.text = ""

    def finished(self, part, translated):
        self.text += translated

    def result(self):
        return self.text


class PatientClient:
    """Buffer writes while the primary is down, which send(key, value) signals with ConnectionError."""

    def __init__(self, send):
        self.send = send
        self.kept = []

    def write(self, key, value):
        try:
            self.send(key, value)
            while self.kept:
                self.send(*self.kept.pop(0))
        except ConnectionError:
            self.kept.append((key, value))
