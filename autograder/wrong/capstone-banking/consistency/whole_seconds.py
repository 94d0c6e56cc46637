"""Parts of a second are dropped."""

CHECK = "consistency.devices"
REPLACE = [('entry["at_s"]', 'int(entry["at_s"])')]
