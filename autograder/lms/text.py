"""Cleans up a name or a cell, so that texts that look the same compare as equal."""

import unicodedata


def tidy(text: str) -> str:
    """Collapse whitespace, remove invisible characters, and normalize to NFC (macOS stores й as two code points)."""
    visible = text if text.isprintable() else "".join(c for c in text if c.isprintable() or c.isspace())
    return unicodedata.normalize("NFC", " ".join(visible.split()))
