"""Render a submission's Markdown for the feedback page and the Formgrader. No cell can keep a page from opening."""

import html
import re
from collections import Counter
from typing import Any

from jinja2 import pass_context
from nbconvert.filters.markdown_mistune import IPythonRenderer, MarkdownWithMath

from autograder.submissions.images import IMAGE_MB_MAX
from faultlab.i18n import N_, _
from faultlab.markup import scrollable

# Each use embeds the image again, so without a limit a small notebook could produce a page of gigabytes.
USES_MAX = 3
SCHEME = re.compile(r"[^/?#:]*:")
SAFE_SCHEMES = ("http:", "https:", "mailto:")


class Renderer(IPythonRenderer):
    """nbconvert's renderer, except that it drops unsafe links, and shows a note for a missing or overused image."""

    def __init__(self, attachments: dict[str, Any]) -> None:
        super().__init__(escape=False, attachments=attachments)
        self._uses: Counter[str] = Counter()

    def image(self, text: str, url: str, title: str | None = None) -> str:
        if url.startswith("attachment:"):
            name = url.removeprefix("attachment:")
            self._uses[name] += 1
            if not self.attachments.get(name):
                note = N_("Image not shown: it's missing, larger than {mb} MB, or in an unsupported format.")
                return _note(_(note, mb=IMAGE_MB_MAX))
            if self._uses[name] > USES_MAX:
                return _note(_("Same image as above."))
        return str(super().image(text or _("image"), url, title))

    def link(self, text: str, url: str, title: str | None = None) -> str:
        # Checked after parsing, because character references can spell "javascript:".
        scheme = SCHEME.match(html.unescape(url))
        if scheme and scheme[0].lower() not in SAFE_SCHEMES:
            return text
        return str(super().link(text, url, title))

    def table(self, text: str) -> str:
        return scrollable(f"<table>{text}</table>")


def _note(text: str) -> str:
    return f'<em class="image-note">[{html.escape(text, quote=False)}]</em>'


@pass_context
def markdown_to_html(context: Any, source: str) -> str:
    """A replacement for nbconvert's `markdown2html` template filter."""
    try:
        renderer = Renderer(context.get("cell", {}).get("attachments", {}))
        return str(MarkdownWithMath(renderer=renderer).render(source))
    except Exception:  # for example, RecursionError from deeply nested quotes
        return f"<pre>{html.escape(source)}</pre>"
