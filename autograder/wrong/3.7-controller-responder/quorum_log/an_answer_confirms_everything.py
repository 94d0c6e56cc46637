"""Takes any answer for one about the whole log."""

CHECK = "quorum_log.majority"
REPLACE = [("max(message[1], self.stored.get(sender, 0))", "len(self.log)")]
