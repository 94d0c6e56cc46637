"""The moment 0 is taken for a missing time."""

CHECK = "consistency.devices"
REPLACE = [('entry["at_s"]', 'entry["at_s"] or 1e99')]
