"""Helpers for code that keeps its HTML in plain strings. New code should use `html_tags`, which escapes text."""

from markupsafe import Markup

from faultlab import html_tags


def scrollable(content: str, style: str = "") -> str:
    """Wrap HTML in a box that scrolls if it overflows. `content` isn't escaped."""
    return str(html_tags.scrollable(Markup(content), style=style))
