"""Read routing, and merging a profile."""
