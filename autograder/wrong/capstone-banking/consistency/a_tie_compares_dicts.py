"""With equal weights the entries themselves are compared."""

CHECK = "consistency.devices"
REPLACE = [('entry["at_s"]', 'entry["at_s"], entry')]
