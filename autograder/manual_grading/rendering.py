"""Render notebook cells as HTML that's safe inside JupyterLab's own page: it runs no script and loads nothing."""

import html
from typing import Any

from autograder.nbgrader_ext import markdown_html
from faultlab.formatting import shorten

OUTPUT_CHARS_MAX = 5_000


def cells(notebook_cells: list[dict[str, Any]]) -> str:
    parts = []
    for cell in notebook_cells:
        source = "".join(cell["source"])
        if cell["cell_type"] != "code":
            parts.append(markdown_html.render(source, cell.get("attachments")))
        elif source.strip():
            parts += [markdown_html.Renderer({}).block_code(source, "python"), *map(_output, cell.get("outputs", []))]
    return "".join(parts)


def _output(output: dict[str, Any]) -> str:
    data = output.get("data", {})
    if "image/png" in data:
        return f'<img alt="" src="data:image/png;base64,{html.escape("".join(data["image/png"]))}">'
    error = f"{output['ename']}: {output['evalue']}" if "ename" in output else ""
    text = error or "".join(output.get("text") or data.get("text/plain", ""))
    return f'<pre class="fg-output">{html.escape(shorten(text, OUTPUT_CHARS_MAX))}</pre>'
