"""Detects the encoding of text that doesn't state one, such as a CSV file from Excel or the names in a zip file."""

from collections.abc import Collection

# These two would reinterpret plain ASCII that has a plus sign or a tilde.
ESCAPING = ("utf-7", "hz")


def encoding_of(data: bytes, among: Collection[str] | None = None) -> str:
    """Return the most likely encoding. A few words in a legacy code page can be ambiguous."""
    import chardet  # most commands read no such text, and the course site doesn't ship the library

    detected = chardet.detect(
        data, max_bytes=len(data) + 1, prefer_superset=False, include_encodings=among, exclude_encodings=ESCAPING
    )
    return detected["encoding"] or "utf-8"  # binary data has none, and its reader says what's wrong with it


def decode(data: bytes) -> str:
    return data.decode(encoding_of(data), "replace")
