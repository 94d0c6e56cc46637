"""Whole intervals drop out of the time that a backup takes."""

CHECK = "objectives.loss"
REPLACE = [('policy["every"] + policy["takes"]', 'policy["every"] + policy["takes"] % policy["every"]')]
