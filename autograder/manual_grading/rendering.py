"""Render notebook cells as HTML that's safe inside JupyterLab's own page: it runs no script and loads nothing."""

import html
import re
from typing import Any

from nbconvert.filters.markdown_mistune import MarkdownWithMath

from autograder.nbgrader_ext.markdown_html import Renderer
from faultlab._format import shorten
from faultlab.authoring import _dollars, _rubric

# TeX macros that set links, CSS, or attributes, load code, or change how later formulas look.
UNSAFE_TEX = re.compile(
    r"\\(?:href|style|class|cssId|data|bbox|unicode|mmlToken|require|setOptions|[gex]?def|let|label|definecolor"
    r"|(?:re)?new\w+|provide\w+|Declare\w+|New\w+)(?![A-Za-z])"
)
# The text between the dollar signs of "$5 a month, or $9" and "$5-$9" isn't a formula.
BETWEEN_PRICES = re.compile(r"\d[^\\]*[\s(/–—-]")
HIGHLIGHT_CHARS_MAX = 30_000
OUTPUT_CHARS_MAX = 5_000


class _InertRenderer(Renderer):
    """Escapes raw HTML, shows only attached images, and marks the formulas that MathJax may typeset."""

    def __init__(self, attachments: dict[str, Any]) -> None:
        super().__init__(attachments)
        self.exclude_anchor_links = True

    def inline_html(self, source: str) -> str:
        return "<br>" if re.fullmatch(r"<br ?/?>", source) else html.escape(source)

    def block_html(self, source: str) -> str:
        return f"<p>{html.escape(source)}</p>"

    def text(self, text: str) -> str:
        return html.escape(html.unescape(text))

    def block_code(self, code: str, info: str | None = None) -> str:
        is_python = info == "python" and len(code) <= HIGHLIGHT_CHARS_MAX
        return str(super().block_code(code, info)) if is_python else _preformatted(code)

    def image(self, text: str, url: str, title: str | None = None) -> str:
        return super().image(text, url, title) if url.startswith("attachment:") else self.link(text, url)

    def link(self, text: str, url: str, title: str | None = None) -> str:
        # A relative link would lead into the grader's own server.
        if not url.startswith(("http://", "https://")):
            return text
        return f'<a href="{html.escape(url)}" target="_blank" rel="noopener noreferrer">{text}</a>'

    def inline_math(self, body: str) -> str:
        return html.escape(f"${body}$") if BETWEEN_PRICES.fullmatch(body) else _formula(f"${body}$")

    def block_math(self, body: str) -> str:
        return _formula(f"$${body}$$")

    def latex_environment(self, name: str, body: str) -> str:
        return _formula(f"\\begin{{{name}}}{body}\\end{{{name}}}")


def _formula(tex: str) -> str:
    escaped = html.escape(tex)
    return f"<code>{escaped}</code>" if UNSAFE_TEX.search(tex) else f'<span class="fg-math">{escaped}</span>'


def _preformatted(text: str) -> str:
    return f"<pre><code>{html.escape(text)}</code></pre>"


def markdown(source: str, attachments: dict[str, Any] | None = None) -> str:
    source = _rubric.without_comments(source)  # only the instructor's: the sanitizer has defused a learner's
    # The sanitizer defuses tags with a zero-width space, which would break "a<b" in a formula.
    source = _dollars.restore(source.replace("<\u200b", "<"))
    try:
        parser = MarkdownWithMath(renderer=_InertRenderer(attachments or {}))
        parser.block.block_quote_rules.append("table")  # an earlier copy's rubric is shown as a quotation
        return str(parser.render(source))
    except Exception:  # for example, RecursionError from deeply nested quotes
        return _preformatted(source)


def cells(notebook_cells: list[dict[str, Any]]) -> str:
    parts = []
    for cell in notebook_cells:
        source = "".join(cell["source"])
        if cell["cell_type"] != "code":
            parts.append(markdown(source, cell.get("attachments")))
        elif source.strip():
            parts += [_InertRenderer({}).block_code(source, "python"), *map(_output, cell.get("outputs", []))]
    return "".join(parts)


def _output(output: dict[str, Any]) -> str:
    data = output.get("data", {})
    if "image/png" in data:
        return f'<img alt="" src="data:image/png;base64,{html.escape("".join(data["image/png"]))}">'
    error = f"{output['ename']}: {output['evalue']}" if "ename" in output else ""
    text = error or "".join(output.get("text") or data.get("text/plain", ""))
    return f'<pre class="fg-output">{html.escape(shorten(text, OUTPUT_CHARS_MAX))}</pre>'
