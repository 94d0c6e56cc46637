"""Draws the capstone's architecture, runbook, and test plan (task 5)."""

from faultlab.checks.exercises.bank.diagram.architecture import draw_architecture
from faultlab.checks.exercises.bank.documents.sheets import show_runbook, show_tests

__all__ = ["draw_architecture", "show_runbook", "show_tests"]
