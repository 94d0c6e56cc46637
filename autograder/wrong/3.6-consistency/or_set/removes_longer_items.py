"""A removal takes every item that contains the text."""

CHECK = "or_set.local"
REPLACE = [("kept != item", "item not in kept")]
