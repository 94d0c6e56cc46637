"""The OR-Set."""
