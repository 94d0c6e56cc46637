"""Takes the log off the disk when it starts."""

CHECK = "quorum_log.remembers"
REPLACE = [("disk.get", "disk.pop")]
