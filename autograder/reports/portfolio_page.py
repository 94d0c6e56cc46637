"""A learner's work as HTML: their code, data and texts under the headings of the tasks, and what the checks said.

Whatever a learner has written is shown as they wrote it, and is never more than text, a picture or a link:

1. Markdown is rendered, HTML in it is shown as text. A picture is taken into the page if it was pasted or lies beside
   the notebook; one from elsewhere is a link.
2. Code is highlighted, not run. Plans become tables (`portfolio_plans`).
3. The page that holds all this runs no script but its own (`faultlab.widgets.kit.page`).
"""

from __future__ import annotations

import base64
import datetime
import html
import re
import warnings
from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from functools import cache
from pathlib import Path, PurePosixPath
from typing import Any
from urllib.parse import unquote

from autograder.reports import portfolio_texts
from autograder.reports.portfolio_plans import PLANS
from autograder.reports.portfolio_tables import UNSET, Table
from autograder.submissions._untouched import is_untouched
from autograder.submissions.notebook_cells import without_snippets
from autograder.workflow.check import Checked
from faultlab.authoring._markers import STEP_NUMBER
from faultlab.checks.judging import NOT_ATTEMPTED, PARTLY, RIGHT, WRONG, Verdict
from faultlab.i18n import N_, _, language, ngettext
from faultlab.widgets.kit import theme

TEMPLATES = Path(__file__).parent / "templates" / "report"
# How `faultlab build` names a cell that is not a learner's. What somebody adds in JupyterLab has a longer name.
COURSES_OWN = re.compile(r"[0-9a-f]{12}(-\d+)?")
HEADING = re.compile(r"^(#{1,3}) (.+?)\s*$", re.MULTILINE)
# "(25 points)", "(30 minutes), and what gives the points": that was for the learner.
POINTS = re.compile(r"\s*\([^()]*\d[^()]*\).*$")
# "Task 2. " in a heading and "Rules 1 and 3: " in a check's title point into a text that the reader doesn't have.
NUMBERING = re.compile(
    r"^(Task|Exercise|Задача|Упражнение) [\d.]*\d[.:] |^((Rules?|Правил[оа]) \d[^:]{0,12}|All rules|Все правила): "
)
# Headings that only make sense in an assignment, and what the report calls them instead.
RETITLED = {
    **dict.fromkeys(("Contract", "Условие"), ""),
    **dict.fromkeys(("Written answers", "Письменные ответы"), N_("Design rationale")),
    **dict.fromkeys(("Written explanation", "Письменное объяснение"), N_("Design rationale")),
}
UNANSWERED = re.compile(r"^(?:YOUR ANSWER HERE|ВАШ ОТВЕТ)$", re.MULTILINE)
IMAGES = {
    ".png": "image/png",
    ".jpg": "image/jpeg",
    ".jpeg": "image/jpeg",
    ".gif": "image/gif",
    ".svg": "image/svg+xml",
}
IMAGE_BYTES_MAX = 1_000_000
SIGNS = {RIGHT: "✓", WRONG: "✗", PARTLY: "◐"}
RESULTS = {WRONG: N_("not met"), PARTLY: N_("partly met"), NOT_ATTEMPTED: N_("not attempted")}
CODE, PLAN, TEXT = "code", "plan", "text"
# Larger data isn't a plan that anyone would read as a table.
PLAN_CHARS_MAX = 20_000


@dataclass(frozen=True)
class Piece:
    """One cell of the learner's as HTML, what it is called, and why it did not run to its end."""

    html: str
    title: str = ""
    trouble: str = ""
    cell: str = ""
    kind: str = CODE


@dataclass
class Section:
    """What stands under one heading of the notebook. `subjects` names what a verdict is about, by its position."""

    title: str
    pieces: list[Piece] = field(default_factory=list)
    verdicts: list[Verdict] = field(default_factory=list)
    subjects: dict[int, str] = field(default_factory=dict)


def sections(
    checked: Checked,
    troubles: Mapping[int, str],
    drawn: Mapping[str, str],
    released: set[str],
    starters: Mapping[str, Collection[str]] | None = None,
) -> tuple[str, list[Section]]:
    """The notebook's title, and its sections. `troubles` has, by the position of a code cell, why it did not run to its
    end; `drawn`, by the id of a cell, what stands in the place of its code; `released` are the texts of the
    assignment's cells as they came, and `starters` has their lines by the id of the cell."""
    title, found = "", [Section("")]
    above: list[str] = []  # headings below that of the section, with nothing of the learner's yet
    position = -1
    for cell in checked.notebook["cells"]:
        is_code = cell["cell_type"] == "code"
        position += is_code
        about = cell["metadata"].get("nbgrader", {})
        name, heading = cell_name(cell), _heading(above, is_code)
        if name in PLANS:
            heading = " · ".join(_(plan.title) for plan in PLANS[name])
        if is_code and about.get("solution"):
            found[-1].subjects[len(found[-1].verdicts)] = heading
        if about.get("grade_id") in checked.judgement.verdicts:
            found[-1].verdicts.append(checked.judgement.verdicts[about["grade_id"]])
            above = []
        elif _is_learners(cell, released):
            if not is_code:
                piece = Piece(rendered(cell, checked.files), heading, "", name, TEXT)
            elif drawn.get(name):
                piece = Piece(drawn[name], "" if name in PLANS else heading, troubles.get(position, ""), name, PLAN)
            else:
                code = listing(without_snippets(cell["source"]), (starters or {}).get(name, ()))
                piece = Piece(code, heading, troubles.get(position, ""), name)
            found[-1].pieces.append(piece)
            above = []
        elif not is_code:
            for marks, words in HEADING.findall(cell["source"]):
                words = unnumbered(POINTS.sub("", words))
                if marks == "#":
                    title = title or words
                elif marks == "##":
                    found.append(Section(words))
                    above = []
                elif words not in RETITLED:
                    above.append(words)
                elif RETITLED[words]:
                    above.append(_(RETITLED[words]))
    # A heading without checks, such as "Summary", says nothing about the cells that the learner added beneath it.
    extra = [piece for section in found if not section.verdicts for piece in section.pieces]
    return title, [section for section in found if section.verdicts] + [Section(_("Additional work"), extra)] * bool(
        extra
    )


def _heading(above: list[str], is_code: bool) -> str:
    """A written answer has a step of its own. Code that several steps share needs only its task's title."""
    steps = [STEP_NUMBER.sub("", words) for words in above if STEP_NUMBER.match(words)]
    return "" if is_code and len(steps) > 1 else " · ".join(steps[-1:] or above)


def cell_name(cell: Mapping[str, Any]) -> str:
    """An assignment's cell keeps its grade_id even if an editor gives it a new id."""
    return str(cell["metadata"].get("nbgrader", {}).get("grade_id", cell["id"]))


def unnumbered(title: str) -> str:
    """A heading or a check's title without its number."""
    rest = NUMBERING.sub("", title)
    # Russian continues in lowercase after a colon. A Latin word there is a name from the code.
    return rest if rest[:1].isascii() else rest[:1].upper() + rest[1:]


def _is_learners(cell: Mapping[str, Any], released: set[str]) -> bool:
    about = cell["metadata"].get("nbgrader", {})
    if not without_snippets(cell["source"]).strip() or cell["source"].strip() in released or is_untouched(cell):
        return False
    return bool(about.get("solution") or about.get("task")) if about else not COURSES_OWN.fullmatch(cell["id"])


# ---------------------------------------------------------------- code and texts


def coloured(code: str, name: str = "python") -> str:
    """Code with syntax colours, as HTML; plain where nobody knows the language."""
    return _block((line, False) for line in _highlighted(code, name))


def listing(code: str, starter: Collection[str]) -> str:
    """Python code in which the learner's own lines are marked: those that aren't in `starter`."""
    lines, is_own = [], False
    for line in _highlighted(code, "python"):
        if text := _text_of(line).strip():
            is_own = text not in starter
        lines.append((line, is_own))
    return _block(lines)


def _block(lines: Iterable[tuple[str, bool]]) -> str:
    """Each line is an element that knows its indentation, so that a long line can wrap beneath itself."""
    parts = []
    for line, is_own in lines:
        text = _text_of(line).expandtabs(4)
        indent = len(text) - len(text.lstrip())
        parts.append(f'<span class="line{" own" * is_own}" style="--indent:{indent}">{line}\n</span>')
    return f'<div class="highlight"><pre>{"".join(parts)}</pre></div>'


def _text_of(line: str) -> str:
    return html.unescape(re.sub(r"<[^>]*>", "", line))


def _highlighted(code: str, name: str) -> list[str]:
    """The lines as HTML. Pygments closes its elements at the end of each line."""
    from nbconvert.filters.highlight import Highlight2HTML

    with warnings.catch_warnings():
        warnings.simplefilter("ignore")
        block = str(Highlight2HTML()(code, name))
    return block.partition("<pre>")[2].rpartition("</pre>")[0].removesuffix("\n").split("\n")


def rendered(cell: Mapping[str, Any], files: Mapping[str, bytes]) -> str:
    """A learner's Markdown as HTML in which nothing can run."""
    from nbconvert.filters.markdown_mistune import MarkdownWithMath

    # The doctor put these between "<" and a letter, for pages on which HTML is let through.
    source = cell["source"].replace("\u200b", "")
    source = UNANSWERED.sub(lambda _match: "*" + _("Not written yet.") + "*", source)
    text = MarkdownWithMath(renderer=_renderer()(cell.get("attachments", {}), files)).render(source)
    return f'<div class="text">{text}</div>'


@cache
def _renderer() -> type:
    """Made when it is needed: nbconvert takes a second to import."""
    from nbconvert.filters.markdown_mistune import IPythonRenderer

    class Renderer(IPythonRenderer):
        def __init__(self, attachments: Mapping[str, Mapping[str, str]], files: Mapping[str, bytes]) -> None:
            super().__init__(escape=True, allow_harmful_protocols=False, exclude_anchor_links=True)
            self.pasted, self.files = attachments, files

        def heading(self, text: str, level: int, **_attributes: Any) -> str:
            # Above it stand the page's title and the task's.
            depth = min(6, level + 2)
            return f"<h{depth}>{text}</h{depth}>\n"

        def block_code(self, code: str, info: str | None = None) -> str:
            return coloured(code, (info or "text").split(maxsplit=1)[0])

        def block_html(self, html: str) -> str:
            # The notebook hides a comment, so its author doesn't expect anyone to read it.
            return "" if re.fullmatch(r"<!--((?!-->).)*-->", html.strip(), re.DOTALL) else str(super().block_html(html))

        def link(self, text: str, url: str, title: str | None = None) -> str:
            return text if self.safe_url(url) == "#harmful-link" else str(super().link(text, url, title))

        def image(self, text: str, url: str, title: str | None = None) -> str:
            data = picture(url, self.pasted, self.files)
            words = re.sub(r"<[^>]*>", "", text)
            return f'<img src="{data}" alt="{words}">' if data else self.link(words or html.escape(url), url)

    return Renderer


def drawn(draw: str, data: Any) -> str:
    """A document as the notebook draws it; "" for one that cannot be drawn, so that its data are shown. What comes from
    the learner is data: the drawing is ours."""
    from faultlab.checks.exercises.bank import documents

    try:
        document = getattr(documents, draw)(data)
    except Exception:
        return ""
    tables = [Table(one.title, one.columns, [row.cells for row in one.rows]) for one in document.sheets if one.rows]
    svg = getattr(document, "svg", "")
    if not svg and not tables:
        return ""
    # The notebook lists each gap for the learner to fix. A reader only needs to know that there are some.
    return render(
        "document.html.j2", svg=svg, parts=getattr(document, "parts", ()), tables=tables, complete=bool(document)
    )


def tabulated(cell: Mapping[str, Any], values: Sequence[Any], starter: Collection[str]) -> str:
    """The plans that a cell defines, as tables; "" if their `values` aren't plans, so that the code is shown."""
    plans = PLANS[cell_name(cell)]
    try:
        if len(repr(values)) > PLAN_CHARS_MAX:
            return ""
        filled = [(plan, tables) for plan, value in zip(plans, values, strict=True) if (tables := plan.tables(value))]
    except (ValueError, TypeError, RecursionError):
        return ""
    return render("plan.html.j2", plans=filled, notes=plans[0].notes(cell["source"], starter)) if filled else ""


def picture(url: str, pasted: Mapping[str, Mapping[str, str]], files: Mapping[str, bytes]) -> str:
    """A picture as part of the page; "" for one that is neither in the notebook nor beside it."""
    if url.startswith("attachment:"):
        for kind, text in pasted.get(url.removeprefix("attachment:"), {}).items():
            return f"data:{kind};base64,{''.join(text.split())}"
    path = PurePosixPath(unquote(url))
    data, image = files.get(str(path), b""), IMAGES.get(path.suffix.lower())
    if not image or not 0 < len(data) <= IMAGE_BYTES_MAX:
        return ""
    return f"data:{image};base64,{base64.b64encode(data).decode()}"


# ---------------------------------------------------------------- the page


def body(**values: Any) -> str:
    """The body of an exercise's page: `templates/report/body.html.j2` says what it needs."""
    return render("body.html.j2", **values)


def render(template: str, **values: Any) -> str:
    """Fill in a template. Values are escaped unless they're marked as safe."""
    return str(_environment().get_template(template).render(**values))


@cache
def _environment() -> Any:
    from jinja2 import Environment, FileSystemLoader, StrictUndefined

    environment = Environment(
        loader=FileSystemLoader(TEMPLATES), autoescape=True, undefined=StrictUndefined, trim_blocks=True
    )
    environment.globals.update(
        say=_, ngettext=ngettext, today=today, counted=counted, unnumbered=unnumbered, texts=portfolio_texts,
        signs=SIGNS, results=RESULTS, unset=UNSET,
    )  # fmt: skip
    return environment


def today() -> str:
    from babel.dates import format_date

    return str(format_date(datetime.date.today(), "long", locale=language()))


def style() -> str:
    """The page's style sheet, with the colours of the panels."""
    names = ("accent", "ok", "failed", "purple", "blue", "orange")
    lines = []
    for selector, dark in ((":root", False), (':root[data-jp-theme-light="false"]', True)):
        colours = " ".join(f"--{name}: {theme.text_colour(name, dark)};" for name in names)
        lines.append(f"{selector} {{ {colours} }}")
    return "\n".join([*lines, (TEMPLATES / "style.css").read_text("utf-8")])


def counted(found: Iterable[Section]) -> tuple[int, int]:
    """How many checks are right, and how many there are."""
    verdicts = [verdict for section in found for verdict in section.verdicts]
    return sum(verdict.status == RIGHT for verdict in verdicts), len(verdicts)
