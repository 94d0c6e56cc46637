"""The backup plan."""
