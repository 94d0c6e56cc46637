"""A backup is taken for complete when the next one starts."""

CHECK = "objectives.loss"
REPLACE = [('policy["every"] + policy["takes"]', 'policy["every"] + min(policy["every"], policy["takes"])')]
