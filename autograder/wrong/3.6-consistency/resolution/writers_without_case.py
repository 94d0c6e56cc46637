"""Writers are compared in lower case."""

CHECK = "resolution.ties"
REPLACE = [('version["writer"]', 'version["writer"].lower()')]
