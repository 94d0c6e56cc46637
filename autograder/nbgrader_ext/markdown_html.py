"""Renders notebook Markdown for feedback, Formgrader, the grading view, and reports.

A learner's text runs no script, and no cell can keep a page from opening. `submissions/images.py` has already turned a
learner's images into attachments.
"""

import html
import re
from collections import Counter

from jinja2 import pass_context
from jinja2.runtime import Context
from mistune import escape
from nbconvert.filters.markdown_mistune import IPythonRenderer, MarkdownWithMath

from autograder.submissions.images import IMAGE_MB_MAX
from faultlab.authoring import dollars
from faultlab.i18n import N_, _
from faultlab.markup import scrollable

Attachments = dict[str, dict[str, str]]

# Each use embeds the image again, so without a limit a small notebook could produce a page of gigabytes.
USES_MAX = 3
HIGHLIGHT_CHARS_MAX = 30_000
# A relative link would lead into the grader's own server.
SAFE_LINKS = ("http://", "https://", "mailto:", "#")
ENTITY = re.compile(r"&#?\w+;")  # unlike HTML, Markdown needs the semicolon, so "?a=1&region=eu" stays as it is
COMMENT = re.compile(r"<!--((?!-->).)*-->", re.DOTALL)
# TeX macros that set links, CSS, or attributes, load code, or change how later formulas look.
UNSAFE_TEX = re.compile(
    r"\\(?:href|style|class|cssId|data|bbox|unicode|mmlToken|require|setOptions|[gex]?def|let|label|definecolor"
    r"|(?:re)?new\w+|provide\w+|Declare\w+|New\w+)(?![A-Za-z])"
)
# The text between the dollar signs of "$5 a month, or $9" and "$5-$9" isn't a formula.
BETWEEN_PRICES = re.compile(r"\d[^\\]*[\s(/–—-]")


class Renderer(IPythonRenderer):
    def __init__(self, attachments: Attachments, keeps_html: bool = False, top_heading: int = 1) -> None:
        super().__init__(escape=False, attachments=attachments, exclude_anchor_links=not keeps_html)
        self._keeps_html = keeps_html
        self._top_heading = top_heading
        self._uses: Counter[str] = Counter()

    def inline_html(self, source: str) -> str:
        if self._keeps_html or re.fullmatch(r"<br ?/?>", source):
            return source
        return "" if COMMENT.fullmatch(source) else html.escape(source)

    def block_html(self, source: str) -> str:
        if self._keeps_html:
            return source
        return "" if COMMENT.fullmatch(source.strip()) else f"<p>{html.escape(source)}</p>"

    def text(self, text: str) -> str:
        return str(escape(ENTITY.sub(lambda match: html.unescape(match[0]), text)))

    def heading(self, text: str, level: int, **attributes: object) -> str:
        return str(super().heading(text, min(6, level + self._top_heading - 1), **attributes))

    def block_code(self, code: str, info: str | None = None) -> str:
        # nbconvert would pass a Mermaid diagram on for a script to draw.
        is_plain = len(code) > HIGHLIGHT_CHARS_MAX or not info or info.startswith("mermaid")
        return _preformatted(code) if is_plain else str(super().block_code(code, info))

    def image(self, text: str, url: str, title: str | None = None) -> str:
        if not url.startswith("attachment:"):
            if self._keeps_html:
                return str(super().image(text or _("image"), url, title))
            return self.link(text or html.escape(url), url)
        name = url.removeprefix("attachment:")
        self._uses[name] += 1
        if not self.attachments.get(name):
            note = N_("Image not shown: it's missing, larger than {mb} MB, or in an unsupported format.")
            return _note(_(note, mb=IMAGE_MB_MAX))
        if self._uses[name] > USES_MAX:
            return _note(_("Same image as above."))
        return str(super().image(text or _("image"), url, title))

    def link(self, text: str, url: str, title: str | None = None) -> str:
        if not url.lower().startswith(SAFE_LINKS):
            return text
        new_tab = "" if url.startswith("#") else ' target="_blank" rel="noopener noreferrer"'
        return f'<a href="{html.escape(url)}"{new_tab}>{text}</a>'

    def table(self, text: str) -> str:
        return scrollable(f"<table>{text}</table>")

    def inline_math(self, body: str) -> str:
        return html.escape(f"${body}$") if BETWEEN_PRICES.fullmatch(body) else _formula(f"${body}$")

    def block_math(self, body: str) -> str:
        return _formula(f"$${body}$$")

    def latex_environment(self, name: str, body: str) -> str:
        return _formula(f"\\begin{{{name}}}{body}\\end{{{name}}}")


def _note(text: str) -> str:
    return f'<em class="image-note">[{html.escape(text, quote=False)}]</em>'


def _formula(tex: str) -> str:
    escaped = html.escape(tex)
    return f"<code>{escaped}</code>" if UNSAFE_TEX.search(tex) else f'<span class="fg-math">{escaped}</span>'


def _preformatted(text: str) -> str:
    return f"<pre><code>{html.escape(text)}</code></pre>"


def _parse(source: str, renderer: Renderer) -> str:
    try:
        parser = MarkdownWithMath(renderer=renderer)
        parser.block.block_quote_rules.append("table")
        return str(parser.render(source))
    except Exception:  # for example, RecursionError from deeply nested quotes
        return _preformatted(source)


def render(source: str, attachments: Attachments | None = None, top_heading: int = 1) -> str:
    """Render anyone's Markdown. HTML in it is shown as text, and the result loads nothing."""
    # The sanitizer defuses tags with a zero-width space, which would break "a<b" in a formula. A comment stays defused,
    # so that a grader sees everything that the learner wrote.
    source = dollars.restore(re.sub("<\u200b(?!!--)", "<", source))
    return _parse(source, Renderer(attachments or {}, top_heading=top_heading))


@pass_context
def markdown_to_html(context: Context, source: str) -> str:
    """Replace nbconvert's `markdown2html` filter. It keeps the instructor's HTML: the sanitizer defused the rest."""
    return _parse(source, Renderer(context.get("cell", {}).get("attachments", {}), keeps_html=True))
