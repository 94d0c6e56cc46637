"""A backup is thought to wait for the one before it."""

CHECK = "objectives.loss"
REPLACE = [('policy["every"] + policy["takes"]', 'max(policy["every"], policy["takes"]) + policy["takes"]')]
