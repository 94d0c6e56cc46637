"""Only the first letters of the writers are compared."""

CHECK = "resolution.ties"
REPLACE = [('version["writer"]', 'version["writer"][0]')]
