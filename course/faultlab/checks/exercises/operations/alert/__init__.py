"""The burn-rate alert."""
