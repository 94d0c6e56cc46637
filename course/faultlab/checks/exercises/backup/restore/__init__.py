"""The restore planner."""
