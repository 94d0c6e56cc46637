"""Turn the images in a learner's Markdown into attachments that the feedback page and the Formgrader can show.

Editors store a pasted image as an attachment with any name, as a `data:` URL, or as a file beside the notebook, and
learners resize it with an `<img>` tag. Each becomes `![alt](attachment:name)` with a plain name. If we can't show an
image, its attachment is left out, and `markdown_html.py` renders a note in its place.
"""

import base64
import itertools
import math
import re
from collections.abc import Mapping
from pathlib import PurePosixPath
from typing import Any
from urllib.parse import quote, unquote

from autograder.submissions.notebook_cells import Data, SubmittedCell
from faultlab.i18n import N_, _

IMAGE_MB_MAX = 10
ATTACHMENT_CHARS_MAX = 4 * math.ceil(IMAGE_MB_MAX * 1_000_000 / 3)  # as base64
# As much as a notebook can hold. Embedding needs its own limit, because many cells could refer to the same file.
TOTAL_CHARS_MAX = 32_000_000
IMAGES_PER_CELL_MAX = 100

# Pages only show an SVG through <img>, where browsers don't run its scripts.
SVG = "image/svg+xml"
IMAGE_TYPES = ("image/png", "image/jpeg", "image/gif", "image/webp", "image/bmp", "image/avif")
TYPES_BY_SUFFIX = {f".{kind.partition('/')[2]}": kind for kind in IMAGE_TYPES} | {".jpg": "image/jpeg", ".svg": SVG}
ATTACHMENT_NAME = re.compile(r"[A-Za-z0-9_.-]{1,100}")

# data:image/png;base64,..., <img src="url">, ![alt](url "title"), and [label]: url. Bounds limit backtracking.
DATA_URL = re.compile(r"data:(image/[\w.+-]{1,30});base64,([A-Za-z0-9+/=]+)")
IMG_TAG = re.compile(r"""<img\s[^<>]{0,500}?\bsrc\s*=\s*(?:"([^"<>]*)"|'([^'<>]*)'|([^\s"'<>]+))[^<>]{0,500}>""", re.I)
IMAGE = re.compile(
    r"!\[(?P<alt>(?:[^\[\]\n]|\[[^\[\]\n]{0,50}\]){0,500})\]"
    r"""\( ?<?(?P<url>(?:[^()<>"\n]|\([^()\n]{0,50}\)){1,500}?)>?(?: "[^"\n]{0,500}"| '[^'\n]{0,500}')? ?\)"""
)
REFERENCE = re.compile(r"^(?P<label> {0,3}\[[^\[\]\n]{1,200}\]: *)<?(?P<url>[^<>\n\"]{1,500})>?", re.MULTILINE)
CODE = re.compile(r"(```.*?```|`[^`\n]*`)", re.DOTALL)


def is_base64(text: str) -> bool:
    """Return whether `text` is only base64 and whitespace, which makes it safe to embed in a page."""
    try:
        base64.b64decode("".join(text.split()), validate=True)
    except ValueError:
        return False
    return True


def embed(cells: list[SubmittedCell], files: Mapping[str, bytes]) -> list[str]:
    """Rewrite the learner's Markdown cells in place. Returns a finding for each cell with an image we can't show."""
    embedder = _Embedder(files)
    text = N_(
        "An image in cell {n} won't show up in grading. Make sure it's included, no larger than {mb} MB, and in "
        "PNG, JPEG, GIF, WebP, BMP, AVIF, or SVG format."
    )
    findings = []
    for cell in cells:
        if cell.type != "markdown":
            cell.attachments = {}
        elif not cell.is_released and not embedder.rewrite(cell):
            findings.append(_(text, n=cell.number, mb=IMAGE_MB_MAX))
    return findings


class _Embedder:
    """Embeds images one cell at a time, within the notebook's budget. A *bundle* maps MIME types to image data."""

    def __init__(self, files: Mapping[str, bytes]) -> None:
        self._files = files
        self._chars_left = TOTAL_CHARS_MAX
        self._numbers = itertools.count(1)

    def rewrite(self, cell: SubmittedCell) -> bool:
        """Rewrite one cell, and return whether all of its images can be shown."""
        self._submitted = {unquote(name): bundle for name, bundle in cell.attachments.items()}
        self._kept: Data = {}  # the cell's new attachments: bundles by name
        self._name_by_url: dict[str, str] = {}
        for name, bundle in cell.attachments.items():
            # Plain names stay, so an unchanged answer keeps its digest and its manual grade.
            if ATTACHMENT_NAME.fullmatch(name) and isinstance(bundle, dict) and SVG not in bundle:
                self._keep_if_valid(name, bundle)
        parts = CODE.split(cell.source)
        parts[::2] = map(self._rewrite_text, parts[::2])  # the odd parts are code spans and blocks
        cell.source = "".join(parts)
        cell.attachments = self._kept
        return all(name in self._kept for name in self._name_by_url.values())

    def _rewrite_text(self, text: str) -> str:
        text = DATA_URL.sub(self._extract_data_url, text)
        text = IMG_TAG.sub(_tag_to_markdown, text)
        text = IMAGE.sub(self._rewrite_image, text)
        return REFERENCE.sub(self._rewrite_reference, text)

    def _rewrite_reference(self, match: re.Match[str]) -> str:
        url = match["url"].strip()
        if not _is_image(url) or "://" in url:
            return match[0]
        return f"{match['label']}{self._attach(url)} "

    def _extract_data_url(self, match: re.Match[str]) -> str:
        name = self._new_name()
        self._submitted[name] = {match[1]: match[2]}
        return f"attachment:{name}"

    def _rewrite_image(self, match: re.Match[str]) -> str:
        url = match["url"].strip()
        if url.startswith(("http://", "https://")):
            # Pages load nothing from the network, so the reader gets a link.
            label = match["alt"] or _("image")
            return f"[{label}]({quote(url, safe=':/?&=%#+~,;@')})"
        target = self._attach(url)
        if target == url and match[0].count(f"({target}") == 1:
            return match[0]
        return f"![{match['alt']}]({target})"

    def _attach(self, url: str) -> str:
        if url not in self._name_by_url:
            name = unquote(url.removeprefix("attachment:"))
            if name not in self._kept:
                bundle = self._submitted.get(name) or self._bundle_from_file(name)
                name = self._new_name()
                self._keep_if_valid(name, bundle)
            self._name_by_url[url] = name
        return f"attachment:{self._name_by_url[url]}"

    def _bundle_from_file(self, name: str) -> Data:
        path = PurePosixPath(name)
        data = self._files.get(str(path), b"")
        kind = TYPES_BY_SUFFIX.get(path.suffix.lower())
        base64_chars = 4 * len(data) // 3
        fits = base64_chars <= min(self._chars_left, ATTACHMENT_CHARS_MAX) and len(self._kept) < IMAGES_PER_CELL_MAX
        return {kind: base64.b64encode(data).decode()} if kind and fits else {}

    def _keep_if_valid(self, name: str, bundle: Any) -> None:
        if not isinstance(bundle, dict) or len(self._kept) >= IMAGES_PER_CELL_MAX:
            return
        for kind in (*IMAGE_TYPES, SVG):
            data = bundle.get(kind)
            if isinstance(data, list):
                data = "".join(map(str, data))
            if not isinstance(data, str) or not 0 < len(data) <= min(self._chars_left, ATTACHMENT_CHARS_MAX):
                continue
            if kind == SVG and "<" in data:  # raw XML rather than base64
                data = base64.b64encode(data.encode(errors="replace")).decode()
            if is_base64(data):
                self._chars_left -= len(data)
                self._kept[name] = {kind: data}
                return

    def _new_name(self) -> str:
        names = (f"image-{number}" for number in self._numbers)
        return next(name for name in names if name not in self._submitted)


def _tag_to_markdown(match: re.Match[str]) -> str:
    url = match[1] or match[2] or match[3] or ""  # double-quoted, single-quoted, or unquoted
    return f"![]({url})" if _is_image(url) else match[0]


def _is_image(url: str) -> bool:
    return url.startswith("attachment:") or PurePosixPath(url).suffix.lower() in TYPES_BY_SUFFIX
