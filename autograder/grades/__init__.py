"""Grades: reading the gradebook, each submission's status, and the final grade."""
