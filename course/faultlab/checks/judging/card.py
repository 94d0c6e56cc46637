"""The verdict of a check, and the card that shows it: in a notebook, on a page of feedback, in a terminal."""

from __future__ import annotations

import html
import re
import textwrap
from dataclasses import dataclass, field
from typing import Any

from faultlab.checks.judging.side_by_side import SideBySide, side_by_side_html, side_by_side_text
from faultlab.checks.judging.story import Story, trace_text
from faultlab.i18n import N_, _, percent
from faultlab.markup import scrollable
from faultlab.sim.trace import Trace

RIGHT, WRONG, PARTLY, NOT_ATTEMPTED, GRADER_ERROR = "right", "wrong", "partly right", "not attempted", "grader error"
NOT_HERE = "not checked here"
STATUS_NAMES = {
    RIGHT: N_("passed"),
    WRONG: N_("failed"),
    PARTLY: N_("partial credit"),
    NOT_ATTEMPTED: N_("not attempted"),
    GRADER_ERROR: N_("grader error"),
    NOT_HERE: N_("not checked here"),
}
# Tall enough for the player with a three-line caption, or with Explore open.
PLAYER_PX = 690
NARROW_PLAYER_PX = 930
LOG_COLUMN_MAX = 60
# A frame's `prefers-color-scheme` follows its element's `color-scheme`, which JupyterLab's themes don't set.
_FRAME_THEME = (
    '<style>[data-jp-theme-light="true"] .fl-card iframe{color-scheme:light}'
    '[data-jp-theme-light="false"] .fl-card iframe{color-scheme:dark}</style>'
)
_REPRODUCE = N_("To reproduce this, run in a new cell:")
_LOSES_MONEY = N_("This mistake loses, creates, or duplicates money, so it costs at least half of the task's points.")

Schedule = list[Any]


@dataclass
class Verdict:
    """What a check found. `fraction` of its points is earned; `story` and `schedule` show the failure, `seed` repeats
    it. Of nodes that ran in a world or a search it is `trace` (as `Trace.to_json` writes it) that shows the failure, at
    its event `at`. For a program, `log` has each line with its outcome, and for requests to a database,
    `side_by_side` has their steps. `snippet` is code that reproduces the failure in a notebook. `cause` names the
    kind of failure, if the check distinguishes them. `loses_money` marks a failure that costs at least half of its
    task. As a condition, a verdict is true only if it passed in full."""

    check: str
    status: str
    fraction: float = 0.0
    message: str = ""
    story: Story = field(default_factory=Story)
    schedule: Schedule | None = None
    seed: int | None = None
    hidden: bool = False
    title: str = ""
    traceback: str = ""
    lost: bool = False
    trace: dict[str, Any] | None = None
    at: int | None = None
    log: list[list[str]] = field(default_factory=list)
    snippet: str = ""
    side_by_side: SideBySide | None = None
    cause: str = ""
    loses_money: bool = False

    def __bool__(self) -> bool:
        return self.status == RIGHT

    def to_json(self) -> dict[str, Any]:
        return {**vars(self), "story": self.story.to_json()}

    def to_text(self) -> str:
        """The card as text, for terminals and screen readers."""
        headline = f"{self._headline()}: {_(self.title)}" + (f"\n  {self.message}" if self.message else "")
        if self.loses_money:
            headline += f"\n  {_(_LOSES_MONEY)}"
        if self.trace is not None:
            lines = trace_text(Trace.from_json(self.trace), self.at).splitlines()
            details = "\n".join(line for line in lines if not self._repeats_message(line))
        elif self.side_by_side:
            details = textwrap.indent(side_by_side_text(self.side_by_side), "  ")
        elif self.log and self.status != NOT_ATTEMPTED:
            details = textwrap.indent(_log_text(self.log), "  ")
        elif self._is_checklist():
            details = "\n".join(f"  {note}" for note in self._checklist())
        else:
            details = Story([event for event in self.story.events if event.kind != "wrong"]).to_text()
        snippet = f"{_(_REPRODUCE)}\n{self.snippet}" if self._shows_snippet() else ""
        return "\n\n".join(part for part in (headline, details, self.traceback, snippet) if part)

    def to_html(self) -> str:
        """The card: the status, the rule, what went wrong, the evidence, and how to reproduce it."""
        colour = {RIGHT: "#009E73", WRONG: "#D55E00"}.get(self.status, "#E69F00")
        title = html.escape(_(self.title))
        parts = [
            '<div class="fl-card mathjax_ignore" '
            f'style="border-left:4px solid {colour};padding:.4em .9em;margin:.4em 0">'
            f"<div><b>{html.escape(self._headline())}</b> · {title}</div>"
        ]
        if self.message:
            message = re.sub(r"`([\w.]+)`", r"<code>\1</code>", html.escape(self.message))
            parts.append(f'<p style="margin:.4em 0;overflow-wrap:anywhere">{message}</p>')
        if self.loses_money:
            parts.append(f'<p style="margin:.4em 0"><b>{html.escape(_(_LOSES_MONEY))}</b></p>')
        if self.traceback:
            parts.append(_code(self.traceback))
        if self.trace is not None:
            parts.append(_played(Trace.from_json(self.trace), self.at, self._where(), title))
        elif self.side_by_side:
            parts.append(_section(self._where(), side_by_side_html(self.side_by_side)))
        elif self.log and self.status != NOT_ATTEMPTED:
            parts.append(_section(self._where(), _code(_log_text(self.log), from_end=True)))
        elif self._is_checklist():
            parts += [f'<div style="margin-left:1em">{html.escape(note)}</div>' for note in self._checklist()]
        else:
            parts.append(_section(self._where(), self.story.to_html()))
        if self._shows_snippet():
            is_open = not (self.log or self.side_by_side)
            parts.append(_section(_(_REPRODUCE), _code(self.snippet, "user-select:all"), is_open))
        return "".join(parts) + "</div>"

    def _headline(self) -> str:
        share = f" ({percent(self.fraction, 0)})" if self.status == PARTLY else ""
        return f"{_SIGNS[self.status]} {_(STATUS_NAMES[self.status])}{share}"

    def _repeats_message(self, line: str) -> bool:
        because = line.partition(": ")[2]
        return line.startswith("!! ") and bool(because) and because in self.message

    def _is_checklist(self) -> bool:
        """Whether the check only made notes, as a plan's does, so there's no sequence of calls to draw."""
        return all(event.kind in ("note", "wrong") for event in self.story.events)

    def _checklist(self) -> list[str]:
        notes = [event.text for event in self.story.events if event.kind == "note"]
        return [note for note in notes if not (note.startswith("✗ ") and note[2:] in self.message)]

    def _shows_snippet(self) -> bool:
        return bool(self.snippet) and self.status in (WRONG, PARTLY)

    def _where(self) -> str:
        return _("What happened (hidden test case, seed {seed})", seed=self.seed) if self.hidden else _("What happened")

    def __str__(self) -> str:
        return self.to_text()  # what `check` prints outside a notebook

    def _repr_mimebundle_(self, **kwargs: Any) -> dict[str, str]:
        return {"text/plain": self.to_text(), "text/html": self.to_html()}


def _log_text(log: list[list[str]]) -> str:
    """Each line with its outcome as a comment. The comments are aligned, except after a long line."""
    width = max((len(line) for line, _outcome in log if len(line) <= LOG_COLUMN_MAX), default=0)
    return "\n".join(
        line if not outcome else f"{line:{width}}  # {outcome}" if len(line) <= width else f"{line}\n    # {outcome}"
        for line, outcome in log
    )


def _code(text: str, style: str = "", from_end: bool = False) -> str:
    frame = "max-height:22em" + (";display:flex;flex-direction:column-reverse" if from_end else "")
    return scrollable(
        '<pre style="margin:.3em 0 .3em 1em;white-space:pre-wrap;overflow-wrap:anywhere;'
        f'word-break:normal;flex:none;{style}">{html.escape(text)}</pre>',
        frame,
    )


def _section(summary: str, body: str, is_open: bool = True) -> str:
    return f"<details{' open' if is_open else ''}>{_summary(summary)}{body}</details>"


def _summary(text: str) -> str:
    # Formgrader's Bootstrap sets `display: block`, which hides the triangle that shows a section can be opened.
    return f'<summary style="display:list-item;cursor:pointer">{html.escape(text)}</summary>'


def _played(trace: Trace, at: int | None, where: str, title: str) -> str:
    """The trace in the player, and as text for whoever has no scripts. The frame keeps the learner's data, and the
    player's own styles, away from the page around it."""
    from faultlab.widgets.kit.player import page

    text = html.escape(trace_text(trace, at))
    # Browsers never display an iframe's own text, but it's what remains when an untrusted notebook strips the tag.
    fallback = html.escape(_("Run the cells above, then run this cell to see the trace."))
    # The player is taller in its narrow layout, which it uses in a frame below 670 px. An inline style can't hold a
    # container query, so `clamp` makes the step.
    height = f"clamp({PLAYER_PX}px,(670px - 100cqw)*999,{NARROW_PLAYER_PX}px)"
    return (
        f'<details open style="container-type:inline-size">{_summary(where)}'
        f'<iframe srcdoc="{html.escape(page(trace, start=at))}" sandbox="allow-scripts" loading="lazy" title="{title}" '
        f'style="width:100%;height:{height};border:1px solid #999;resize:vertical">{fallback}</iframe></details>'
        f"<details>{_summary(_('View as text'))}<pre>{text}</pre></details>{_FRAME_THEME}"
    )


_SIGNS = {RIGHT: "✓", WRONG: "✗", PARTLY: "◐", NOT_ATTEMPTED: "○", GRADER_ERROR: "?", NOT_HERE: "–"}
