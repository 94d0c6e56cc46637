"""Writers are compared as numbers are: the longer one is greater."""

CHECK = "resolution.ties"
REPLACE = [('version["writer"]', 'len(version["writer"]), version["writer"]')]
