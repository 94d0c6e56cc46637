"""The vector clock."""
