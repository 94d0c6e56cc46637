"""Digits with dots between them are taken for a card."""

CHECK = "audit.fields"
REPLACE = [("[ -]", "[ .-]")]
