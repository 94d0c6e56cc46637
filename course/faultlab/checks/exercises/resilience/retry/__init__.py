"""Retries, their budget, and their policies."""
