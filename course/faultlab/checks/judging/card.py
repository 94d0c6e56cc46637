"""The verdict of a check, and the card that shows it: in a notebook, on a page of feedback, in a terminal."""

from __future__ import annotations

import html
from dataclasses import dataclass, field
from typing import Any

from faultlab.checks.judging.story import Story, trace_text
from faultlab.i18n import N_, _
from faultlab.sim.trace import Trace

RIGHT, WRONG, PARTLY, NOT_ATTEMPTED, GRADER_ERROR = "right", "wrong", "partly right", "not attempted", "grader error"
NOT_HERE = "not checked here"
STATUS_NAMES = {
    RIGHT: N_("right"),
    WRONG: N_("wrong"),
    PARTLY: N_("partly right"),
    NOT_ATTEMPTED: N_("not attempted"),
    GRADER_ERROR: N_("grader error"),
    NOT_HERE: N_("not checked here"),
}
# A card is read in one look: with its sentences it stays below 720 px.
PLAYER_PX = 576

Schedule = list[Any]


@dataclass
class Verdict:
    """What a check found. `fraction` of its points is earned; `story` and `schedule` show the failure, `seed` repeats
    it. Of nodes that ran in a world or a search it is `trace` (as `Trace.to_json` writes it) that shows the failure, at
    its event `at`. As a condition, it's true only if the check passed in full."""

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

    def __bool__(self) -> bool:
        return self.status == RIGHT

    def to_json(self) -> dict[str, Any]:
        return {**vars(self), "story": self.story.to_json()}

    def to_text(self) -> str:
        """The card as text, for terminals and screen readers."""
        lines = [f"{_SIGNS[self.status]} {_(STATUS_NAMES[self.status])}: {_(self.title)}"]
        if self.message:
            lines.append(f"  {self.message}")
        if self.trace is not None:
            lines += ["", trace_text(Trace.from_json(self.trace), self.at)]
        elif self.story.events:
            lines += ["", self.story.to_text()]
        if self.traceback:
            lines += ["", self.traceback]
        return "\n".join(lines)

    def to_html(self) -> str:
        """The card: sign, word, rule, what happened, the story."""
        colour = {RIGHT: "#009E73", WRONG: "#D55E00"}.get(self.status, "#E69F00")
        word, title = html.escape(_(STATUS_NAMES[self.status])), html.escape(_(self.title))
        parts = [
            '<div class="fl-card mathjax_ignore" '
            f'style="border-left:4px solid {colour};padding:.4em .9em;margin:.4em 0">'
            f"<div><b>{_SIGNS[self.status]} {word}</b> · {title}</div>"
        ]
        if self.message:
            parts.append(f'<p style="margin:.4em 0">{html.escape(self.message)}</p>')
        if self.traceback:
            parts.append(f'<pre style="max-height:18em;overflow:auto">{html.escape(self.traceback)}</pre>')
        if self.trace is not None:
            parts.append(_played(Trace.from_json(self.trace), self.at, self._where(), title))
        elif self.story.events:
            where = self._where()
            parts.append(f"<details open><summary>{html.escape(where)}</summary>{self.story.to_html()}</details>")
        return "".join(parts) + "</div>"

    def _where(self) -> str:
        if not self.hidden:
            return _("What happened")
        return _("What happened (hidden test, seed {seed}, shortened to the steps that matter)", seed=self.seed)

    def _repr_mimebundle_(self, **kwargs: Any) -> dict[str, str]:
        return {"text/plain": self.to_text(), "text/html": self.to_html()}


def _played(trace: Trace, at: int | None, where: str, title: str) -> str:
    """The trace in the player, and as text for whoever has no scripts. The frame keeps the learner's data, and the
    player's own styles, away from the page around it."""
    from faultlab.widgets.kit.player import page

    text = html.escape(trace_text(trace, at))
    # Browsers never display an iframe's own text, but it's what remains when an untrusted notebook strips the tag.
    fallback = html.escape(_("Run the cells above, then run this cell to see the trace."))
    return (
        f"<details open><summary>{html.escape(where)}</summary>"
        f'<iframe srcdoc="{html.escape(page(trace, start=at))}" sandbox="allow-scripts" loading="lazy" title="{title}" '
        f'style="width:100%;height:{PLAYER_PX}px;border:1px solid #999;resize:vertical">{fallback}</iframe></details>'
        f"<details><summary>{html.escape(_('View as text'))}</summary><pre>{text}</pre></details>"
    )


_SIGNS = {RIGHT: "✓", WRONG: "✗", PARTLY: "◐", NOT_ATTEMPTED: "○", GRADER_ERROR: "?", NOT_HERE: "–"}
