"""The conflict resolution strategies."""
