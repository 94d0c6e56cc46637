"""Renders a learner's code and Markdown for a report. Both are untrusted, so they become text, images, or links."""

import html
import re
import warnings
from collections.abc import Collection, Iterable, Mapping
from typing import Any

from faultlab.i18n import _

UNANSWERED = re.compile(r"^(?:YOUR ANSWER HERE|ВАШ ОТВЕТ)$", re.MULTILINE)


def highlight(code: str, name: str = "python") -> str:
    """Highlight code in the language `name` as HTML. An unknown language gets no colors."""
    return _block((line, False) for line in _highlight_lines(code, name))


def listing(code: str, starter: Collection[str]) -> str:
    """Highlight Python code, and mark the learner's own lines: those that aren't in `starter`."""
    lines, is_own = [], False
    for line in _highlight_lines(code, "python"):
        if text := _text_of(line).strip():  # a blank line is marked like the one above it
            is_own = text not in starter
        lines.append((line, is_own))
    return _block(lines)


def _block(lines: Iterable[tuple[str, bool]]) -> str:
    """Wrap each (HTML, is the learner's own) line in an element with its indentation, so long lines wrap neatly."""
    parts = []
    for line, is_own in lines:
        text = _text_of(line).expandtabs(4)
        indent = len(text) - len(text.lstrip())
        classes = "line own" if is_own else "line"
        parts.append(f'<span class="{classes}" style="--indent:{indent}">{line}\n</span>')
    return f'<div class="highlight"><pre>{"".join(parts)}</pre></div>'


def _text_of(line: str) -> str:
    return html.unescape(re.sub(r"<[^>]*>", "", line))


def _highlight_lines(code: str, lexer: str) -> list[str]:
    """Return the lines as HTML. Pygments closes its elements at the end of each line."""
    from nbconvert.filters.highlight import Highlight2HTML

    with warnings.catch_warnings(action="ignore"):
        block = str(Highlight2HTML()(code, lexer))
    return block.partition("<pre>")[2].rpartition("</pre>")[0].removesuffix("\n").split("\n")


def render_markdown(cell: Mapping[str, Any]) -> str:
    from autograder.nbgrader_ext import markdown_html  # nbconvert takes a second to import

    # The notebook hides a comment, so its author doesn't expect to publish it. This lets the renderer recognize one.
    source = cell["source"].replace("<\u200b!--", "<!--")
    source = UNANSWERED.sub(lambda _match: "*" + _("Not written yet.") + "*", source)
    # Levels 1 and 2 are for the page's title and the task's.
    text = markdown_html.render(source, cell.get("attachments"), top_heading=3)
    return f'<div class="text">{text}</div>'
