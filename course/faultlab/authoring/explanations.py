"""Fold the paragraphs that give away the answer to a prediction.

Authors mark them inside a cell, because splitting the cell would hide the edits that the site stores by cell number.
The result is a plain `<details>`, which needs no kernel or extension.
"""

import re

from faultlab.i18n import _, speaking

START = '<details class="fl-explanation">'
# JupyterLab prints a notebook through nbconvert, whose page has none of our style sheets.
END = "<style>@media print { .fl-explanation::details-content { content-visibility: visible } }</style></details>"
MARKED = re.compile(r"^<!-- explanation -->$(.*?)^<!-- /explanation -->$", re.DOTALL | re.MULTILINE)
FOLDED = re.compile(rf"{START}<summary>.*?</summary>\n\n(.*?)\n\n{re.escape(END)}", re.DOTALL)


def fold(markdown: str, language: str) -> str:
    with speaking(language):
        label = _("Explanation")
    opening = f"{START}<summary>{label}</summary>"
    return MARKED.sub(lambda match: f"{opening}\n\n{match[1].strip()}\n\n{END}", markdown)


def unfold(markdown: str) -> str:
    return FOLDED.sub(r"\1", markdown)
