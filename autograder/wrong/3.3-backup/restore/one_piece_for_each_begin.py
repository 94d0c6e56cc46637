"""Pieces of log that begin together replace each other."""

CHECK = "restore.log"
REPLACE = [("sorted(logs)", "sorted(dict(logs).items())")]
