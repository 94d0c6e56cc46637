"""The result of a review, as objects, text, and JSON."""

import json
from dataclasses import asdict, dataclass

from faultlab import html_tags
from faultlab.console import escape_controls
from faultlab.formatting import seconds, shorten
from faultlab.i18n import _, ngettext
from faultlab.live.client_review import timelines
from faultlab.live.client_review.advice import ADVICE, citation, link_to
from faultlab.live.client_review.judge import Kind, judge
from faultlab.live.client_review.observations import Observations
from faultlab.live.client_review.scenarios import HERD, SCENARIOS, Answer


@dataclass(frozen=True)
class Finding:
    kind: Kind
    scenario: str
    evidence: str
    timeline: list[timelines.Line]
    impact: str
    fix: str
    link: str


@dataclass(frozen=True)
class Doubt:
    scenario: str
    evidence: str


def labeled(verdict: Finding | Doubt) -> str:
    return _("{scenario}: {evidence}", scenario=_(SCENARIOS[verdict.scenario].title), evidence=verdict.evidence)


class Report:
    """True if there's no finding."""

    def __init__(self, seen: Observations) -> None:
        self.seen = seen
        verdicts = judge(seen)
        self.findings = [
            self._finding(kind, one.scenario, one.evidence) for kind in Kind for one in verdicts if one.kind is kind
        ]
        self.cant_tell = [Doubt(one.scenario, one.evidence) for one in verdicts if one.kind is None]

    def _finding(self, kind: Kind, scenario: str, evidence: str) -> Finding:
        calls, method, advice = self.seen.of(scenario), self.seen.method, ADVICE[kind]
        lines = timelines.herd_timeline(calls, method) if scenario == HERD else timelines.timeline(calls[0], method)
        return Finding(kind, scenario, evidence, lines, _(advice.impact), _(advice.fix), link_to(advice.section))

    def __bool__(self) -> bool:
        return not self.findings

    def by_kind(self) -> dict[Kind, list[Finding]]:
        groups: dict[Kind, list[Finding]] = {}
        for finding in self.findings:
            groups.setdefault(finding.kind, []).append(finding)
        return groups

    def status(self, scenario: str) -> html_tags.Status:
        calls = self.seen.of(scenario)
        if any(finding.scenario == scenario for finding in self.findings):
            return html_tags.FAILED
        if any(doubt.scenario == scenario for doubt in self.cant_tell):
            return html_tags.UNKNOWN
        if not calls or any(attempt.answer is Answer.OK for attempt in calls[0].attempts[:1]):
            return html_tags.SKIPPED
        return html_tags.PASSED

    def headline(self) -> str:
        if not self.findings:
            return _("No findings.")
        kinds = ", ".join(f"{_(ADVICE[kind].title).lower()} ({len(group)})" for kind, group in self.by_kind().items())
        return ngettext("{n} finding: {kinds}.", "{n} findings: {kinds}.", len(self.findings), kinds=kinds)

    def introduction(self) -> str:
        seen = self.seen
        request = f"{seen.method} {shorten(seen.path, 60)}"
        text = _(
            "Client: {client}. Deadline: {deadline}. Request: {request}",
            request=request,
            client=seen.client,
            deadline=seconds(seen.deadline_s),
        )
        if seen.other_requests:
            text += "\n" + ngettext(
                "The call also sends {n} other request, which wasn't tested.",
                "The call also sends {n} other requests, which weren't tested.",
                seen.other_requests,
            )
        if seen.healthy_error:
            text += "\n" + _(
                "The call failed even on a healthy server ({error}). If it expects a particular body, set it with "
                "--body.",
                error=seen.healthy_error,
            )
        return text

    def __str__(self) -> str:
        titles = {name: _(scenario.title) for name, scenario in SCENARIOS.items()}
        width = max(map(len, titles.values()))
        lines = [self.introduction(), ""]
        for name, title in titles.items():
            lines.append(f"{self.status(name).sign} {title:{width}}  {timelines.summary(self.seen.of(name))}")
        for kind, findings in self.by_kind().items():
            lines += ["", f"{html_tags.FAILED.sign} {_(ADVICE[kind].title)}"]
            for finding in findings:
                lines.append(f"  {labeled(finding)}")
                lines += [f"  {time:>8}  {event}" for time, event in finding.timeline]
            first = findings[0]
            lines.append("  " + _("In production: {impact}", impact=first.impact))
            lines += ["  " + _("Fix: {fix}", fix=first.fix), f"  {citation(ADVICE[kind].section)} <{first.link}>"]
        if self.cant_tell:
            lines += ["", f"{html_tags.UNKNOWN.sign} {_("Can't tell")}"]
            lines += [f"  {labeled(doubt)}" for doubt in self.cant_tell]
        return escape_controls("\n".join([*lines, "", self.headline()]))

    def to_json(self) -> str:
        verdicts = {"findings": list(map(asdict, self.findings)), "cant_tell": list(map(asdict, self.cant_tell))}
        return json.dumps({**verdicts, **asdict(self.seen)}, indent=2)
