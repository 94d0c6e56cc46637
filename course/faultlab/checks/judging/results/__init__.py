"""Showing verdicts: on a card, in the sidebar, and in an exercise's summary."""
