"""Checks for exercise 3.8, operating a reliable system."""
