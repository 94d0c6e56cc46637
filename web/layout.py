"""The layout that all pages share, and the standalone pages, which have no chapter behind them.

Each `page/standalone/NAME.html.j2` becomes `LANGUAGE/NAME.html`. It holds the page's body, starting with an `<h1>`.
"""

from __future__ import annotations

import re
import textwrap
from html import unescape
from pathlib import Path

from jinja2 import Environment, FileSystemLoader
from markupsafe import Markup

from faultlab.authoring.build import LANGUAGES
from faultlab.i18n import _, speaking

OWN = Path(__file__).parent / "page"
TAG = re.compile(r"<[^>]+>")
TITLE = re.compile(r"<h1\b[^>]*>(.*?)(?:<a class=\"anchor-link\"|</h1>)", re.DOTALL)
PARAGRAPH = re.compile(r"<p\b[^>]*>(.*?)</p>", re.DOTALL)
DESCRIPTION_CHARS = 200

templates = Environment(loader=FileSystemLoader(OWN), autoescape=True, trim_blocks=True, lstrip_blocks=True)
templates.globals["say"] = _


def plain(html: str) -> str:
    return unescape(TAG.sub("", html))


def render(template: str, name: str, language: str, body: str, **values: object) -> str:
    """A whole page. By default, link previews show the body's heading and its first paragraph."""
    title, opening = (plain(found[1]) if (found := pattern.search(body)) else "" for pattern in (TITLE, PARAGRAPH))
    defaults = {"title": title, "description": textwrap.shorten(opening, DESCRIPTION_CHARS, placeholder="…")}
    other = next(one for one in LANGUAGES if one != language)
    return templates.get_template(template).render(
        defaults | values, name=name, language=language, other=other, body=Markup(body)
    )


def standalone_pages() -> dict[str, str]:
    """The HTML of each standalone page, by its path in the site."""
    pages = {}
    for path in sorted(OWN.glob("standalone/*.html.j2")):
        name = path.name.removesuffix(".html.j2")
        for language in LANGUAGES:
            with speaking(language):
                body = templates.get_template(f"standalone/{path.name}").render(language=language)
                body = f'<section class="text">{body}</section>'
                pages[f"{language}/{name}.html"] = render("layout.html.j2", name, language, body)
    return pages
