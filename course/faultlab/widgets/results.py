"""A model checker's result as a card, in the current language, as both text and HTML.

1. The overall verdict comes first. A search that hit a limit never passes, nor does one with a mistake in a
   property or a warning about its nodes.
2. Then how much was searched, and whether the search was exhaustive.
3. Then each property's result and reason, and the line of code that opens a counterexample.
"""

from collections.abc import Iterator
from dataclasses import dataclass

from faultlab import html_tags
from faultlab.html_tags import tag
from faultlab.i18n import N_, _, ngettext
from faultlab.sim.cluster import NO_FAILURE
from faultlab.sim.explore import warnings_of
from faultlab.sim.handler_errors import with_location
from faultlab.sim.properties import ALWAYS, EVENTUALLY, OK, OPEN, SOMETIMES, VIOLATED
from faultlab.sim.property_errors import ERROR
from faultlab.sim.search import RUN_ENDED, Result
from faultlab.sim.trace import Finding
from faultlab.wording import said

_SUSPICIOUS = "suspicious"
_STATUSES = {
    OK: html_tags.PASSED,
    VIOLATED: html_tags.FAILED,
    OPEN: html_tags.UNKNOWN,
    ERROR: html_tags.WARNING,
    _SUSPICIOUS: html_tags.WARNING,
}
SIGNS = {name: status.sign for name, status in _STATUSES.items()}
COLOURS = {name: status.color for name, status in _STATUSES.items()}
MEANINGS = {
    (ALWAYS, OK): N_("Holds in every reachable state."),
    (ALWAYS, VIOLATED): N_("The invariant is violated."),
    (ALWAYS, OPEN): N_("No violation was found, but the invariant isn't proven."),
    (SOMETIMES, OK): N_("Holds in at least one reachable state."),
    (SOMETIMES, VIOLATED): N_("Doesn't hold in any reachable state."),
    (SOMETIMES, OPEN): N_("No state that satisfies this property was found, but one may exist."),
    (EVENTUALLY, OK): N_("Eventually holds in every run."),
    (EVENTUALLY, VIOLATED): N_("At least one run ends without ever satisfying this property."),
    (EVENTUALLY, OPEN): N_("No failing run was found, but the property isn't proven."),
}


def _sentence(text: str) -> str:
    """Capitalize and punctuate a reason. A leading identifier, such as `p1` or `ann:`, keeps its case."""
    if text.partition(" ")[0].isalpha():
        text = text[:1].upper() + text[1:]
    return text if text.endswith((".", "?", "!")) else f"{text}."


def _trace_length(status: str, steps: int) -> str:
    if status == VIOLATED:
        return ngettext("The counterexample has {n} step.", "The counterexample has {n} steps.", steps)
    return ngettext(
        "The model checker reached that state in {n} step.", "The model checker reached that state in {n} steps.", steps
    )


@dataclass(frozen=True)
class ResultCard:
    """A search result as `text` and `html`. `name` is the result's variable, for the code that opens a trace."""

    result: Result
    name: str = "result"

    def __bool__(self) -> bool:
        return bool(self.result)

    @property
    def status(self) -> str:
        if getattr(self.result, "suspicions", ()):
            return _SUSPICIOUS
        statuses = {finding.status for finding in self.result.findings}
        for status in (ERROR, VIOLATED, OPEN):  # most severe first
            if status in statuses:
                return status
        return OK if self.result.exhausted else OPEN

    @property
    def verdict(self) -> str:
        return {
            _SUSPICIOUS: _("Unreliable result: see the warnings below"),
            ERROR: _("A property has an error"),
            VIOLATED: _("The model checker found a violation"),
            OPEN: _("The search was inconclusive"),
            OK: _("All properties hold within this budget"),
        }[self.status]

    @property
    def searched(self) -> str:
        return said(self.result.summary)

    def meaning(self, found: Finding) -> str:
        """Explain one property's result: what it means, why, and the length of its trace."""
        if found.status == ERROR:
            return _("Couldn't check this property: {why}", why=said(found.because))
        if found.name in self.result.loops:
            return self._describe_loop(found)
        sentences = [_(MEANINGS[found.kind, found.status])]
        if found.because and found.because != RUN_ENDED:  # that reason would only repeat the meaning
            reason = said(found.because)
            errors = getattr(self.result, "errors", None)
            if found.name == NO_FAILURE and errors:
                reason = with_location(reason, errors[0].traceback)
            sentences.append(_sentence(reason))
        if found.name in self.result.paths:
            sentences.append(_trace_length(found.status, len(self.result.paths[found.name])))
        return " ".join(sentences)

    def _describe_loop(self, finding: Finding) -> str:
        meaning = _("At least one run never satisfies this property.") if finding.status == VIOLATED else ""
        start = _("The loop starts in the initial state.")
        if steps := len(self.result.paths[finding.name]):
            start = ngettext("The loop starts after {n} step.", "The loop starts after {n} steps.", steps)
        return f"{meaning} {_sentence(said(finding.because))} {start}".lstrip()

    def warnings(self) -> Iterator[str]:
        return map(said, warnings_of(self.result))

    def next_step(self) -> tuple[str, str] | None:
        """Return an instruction and the code that opens a failing trace, or None if there is no such trace."""
        result = self.result
        if not hasattr(result, "trace"):
            return None
        violated = result._with_runs(VIOLATED)
        if violated and said(violated[0]) != violated[0]:
            # The card shows this property by its title, so its name would look like another property.
            return _("To step through the counterexample, run:"), f"trace_panel({self.name}.trace())"
        for instruction, names in (
            (_("To step through the counterexample, run:"), violated),
            (_("To step through the loop, run:"), result.loops),
            (_("To step through the run that the bound stopped, run:"), result._with_runs(OPEN)),
            (_("To see the state that caused the error, run:"), result._error_paths),
        ):
            if names:
                return instruction, f"trace_panel({self.name}.trace({next(iter(names))!r}))"
        return None

    @property
    def text(self) -> str:
        lines = [f"{SIGNS[self.status]} {self.verdict}", self.searched]
        lines += [f"  {SIGNS[f.status]} {said(f.name)} – {self.meaning(f)}" for f in self.result.findings]
        lines += [f"  {SIGNS[_SUSPICIOUS]} {warning}" for warning in self.warnings()]
        if step := self.next_step():
            lines.append(" ".join(step))
        return "\n".join(lines)

    @property
    def html(self) -> str:
        rows = []
        for finding in self.result.findings:
            cells = [tag("b", SIGNS[finding.status]), tag("b", said(finding.name)), self.meaning(finding)]
            rows.append(html_tags.row(cells, style="vertical-align:top;padding:.1em .9em .1em 0"))
        parts = [
            tag("div", tag("b", SIGNS[self.status], " ", self.verdict)),
            html_tags.paragraph(self.searched),
            html_tags.table(rows, style="margin:0;border:0"),
        ]
        parts += [html_tags.paragraph(SIGNS[_SUSPICIOUS], " ", warning) for warning in self.warnings()]
        if step := self.next_step():
            instruction, code = step
            parts.append(html_tags.paragraph(instruction, " ", tag("code", code)))
        return str(html_tags.card(COLOURS[self.status], parts))

    def __repr__(self) -> str:
        return self.text

    def _repr_mimebundle_(self, **kwargs: object) -> dict[str, str]:
        return {"text/plain": self.text, "text/html": self.html}


def result_card(result: Result, name: str = "result") -> ResultCard:
    """Show the result of `explore` as a card. Make `result_card(explore(...))` the last line of a cell.

    `name` is the variable that holds the result. The card uses it in the code that opens a counterexample."""
    return ResultCard(result, name)
