"""Replicas that lag, and what somebody sees who reads from them: Rob calls himself Robert, and reloads his page.

1. The table shows each server's log. A dashed entry is a write that hasn't been acknowledged yet.
2. Each like on Rob's page is a change, and so is his new name. A page shows what its server had at that moment.
3. A page breaks a promise where Rob's own change is missing that was acknowledged, or where it shows less than the page
   before.
4. The replicas that copy nothing for a while still answer reads, as one that has lost only its way to the primary.

All comes from `models/sessions.py`. A learner's class with `wrote`, `read` and `choose` may say where Rob reads.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from itertools import pairwise
from typing import Any

from faultlab.i18n import _, ngettext
from faultlab.models.replication import FIRST, SERVERS, Position
from faultlab.models.sessions import (
    BACK_IN_TIME,
    OWN_WRITE,
    AnyReplica,
    PrimaryOnly,
    Read,
    Reader,
    Replay,
    SameReplica,
    Session,
    browse,
    replay,
)
from faultlab.sim.faults import Fault, crash, partition
from faultlab.widgets.kit._guide import Step, step
from faultlab.widgets.kit.panel import (
    LearnerTimeout,
    Panel,
    choice,
    explain,
    group,
    number,
    outcome,
    preset,
    question,
    slider,
    text_number,
    toggle,
)

END_S, GONE_S, QUIET_S = 12.0, 11.0, 4.0
ON_ITS_WAY_S = 5.0  # so long after the end the last changes may still arrive
CHANGES_S = [0.5 + n for n in range(11)]
SAVED = 3  # which change is Rob's new name
READS_S = [1.3 + 1.5 * n for n in range(7)]
ALARM_S = 10.0
STEP_S = 0.1
FAR = "C"
READERS: dict[str, Callable[[], Reader]] = {
    "turn": AnyReplica, "same": SameReplica, "session": Session, "primary": PrimaryOnly
}  # fmt: skip

Json = dict[str, Any]


class Guard:
    """A learner's reader. What it does wrong stands in `broken`, and only its first `reads` reads count."""

    def __init__(self, make: Callable[[], Any]) -> None:
        self.broken: str | None = None
        self.reads = 0
        self.inner = self._watch(make)

    def wrote(self, position: Position) -> None:
        self._watch(lambda: self.inner.wrote(position))

    def read(self, position: Position) -> None:
        self._watch(lambda: self.inner.read(position))

    def choose(self, replicas: Mapping[str, Position]) -> str:
        known = (*replicas, "primary")
        chosen = self._watch(lambda: self.inner.choose(dict(replicas)))
        if self.broken is None and chosen not in known:
            self.broken = _(
                "choose() returned {given!r}, which isn't a server. Return one of: {known}.",
                given=chosen,
                known=", ".join(known),
            )
        if self.broken is not None:
            return "primary"
        self.reads += 1
        return str(chosen)

    def _watch(self, act: Callable[[], Any]) -> Any:
        if self.broken is None:
            try:
                return act()
            except (Exception, LearnerTimeout) as error:
                self.broken = explain(error)
        return None


class ReplicationPanel(Panel):
    """Three logs, and the pages that Rob sees; see the module's docstring."""

    topic = "replication"

    def __init__(self, reader: Callable[[], Any] | None = None, **params: Any) -> None:
        self.reader = reader
        super().__init__(**params)

    def describe(self) -> Json:
        return {
            "title": _("Replication lag and stale reads"),
            "chance": False,
            "question": _how_many("old" if self.reader is None else "broken"),
            "controls": self._controls(),
            "presets": self._presets(),
            "reading": _("The primary takes every write and copies it to the replicas."),
            "views": {"cluster": _("Cluster"), "run": _("Timeline")},
            "time": {"end_s": END_S, "speeds": [0.5, 1, 3]},
            "words": _words(),
        }

    def _controls(self) -> list[Json]:
        readers = [
            ("turn", _("Alternate replicas")),
            ("same", _("Always replica C")),
            ("session", _("Track session LSN")),
            ("primary", _("Always the primary")),
        ]
        if self.reader is not None:
            readers.insert(0, ("mine", _("Your class ({name})", name=getattr(self.reader, "__name__", "?"))))
        return [
            *group(
                _("Primary server"),
                choice("copies", _("Replication mode"), "1",
                       [("1", _("Asynchronous")), ("2", _("Wait for one replica")), ("3", _("Wait for all replicas"))],
                       menu=True),
                choice("patience", _("Replica timeout"), "none",
                       [("none", _("No limit")), ("1", _("{n} s", n=1)), ("3", _("{n} s", n=3))]),
                toggle("gone", _("Disk failure at {n} s", n=round(GONE_S)), False),
            ),
            *group(
                _("Read replicas"),
                choice("stuck", _("Stalled replicas"), "C", [("C", "C"), ("both", _("B and C"))]),
                slider("way_s", _("Replica lag"), 2.0, 0.1, 4.0, 0.1, _("s")),
                slider("stuck_from_s", _("Stall start"), 5.0, 0.0, 10.0, 0.5, _("s"), more=True),
                slider("stuck_s", _("Stall length"), 0.0, 0.0, 10.0, 0.5, _("s"), more=True),
            ),
            *group(
                _("Application"),
                choice("reads", _("Read routing"), "mine" if self.reader else "same", readers, menu=True),
                toggle("quiet", _("No writes after {n} s", n=round(QUIET_S)), False),
            ),
        ]  # fmt: skip

    def _presets(self) -> list[Json]:
        likes = question(
            _("Rob's page gets a new like every second. His reloads alternate between two replicas, one of which "
              "lags by 2 s. What happens to the like count he sees?"),
            [("grows", _("It never goes down")), ("falls", _("It sometimes drops")), ("still", _("It never changes"))],
            name="likes",
        )  # fmt: skip
        waits = question(
            _("The primary waits for all replicas before acknowledging a write. Replica C stalls for 5 s. How many "
              "new writes are acknowledged during the stall?"),
            [("none", _("None of the writes")), ("some", _("Some of the writes")), ("all", _("All of the writes"))],
            name="waits",
        )  # fmt: skip
        lost = question(
            _("The primary waits up to 1 s for a replica, then acknowledges the write anyway. Both replicas stall "
              "at 6 s, and the primary's disk fails at 11 s. How many acknowledged writes are lost?"),
            [("none", _("None of the writes")), ("one", _("Only the last write")), ("more", _("Several writes"))],
            name="lost",
        )  # fmt: skip
        spared = question(
            _("Rob's session tracks the highest LSN it has seen and reads from any replica that's reached that LSN. "
              "Both replicas stall from 2 s to 6 s. How many of his seven reads go to the primary?"),
            [("none", _("None of the reads")), ("some", _("Some of the reads")), ("all", _("All of the reads"))],
            name="spared",
        )  # fmt: skip
        first = preset("same", _("Reload after saving"), _("A lagging replica can hide your own write from you."))
        if self.reader is not None:
            advice = _("Stall both replicas to check that your class falls back to the primary.")
            first = preset("mine", _("Your implementation"), advice)
        return [
            first,
            preset("turn", _("Alternating replicas"),
                   _("Switching to a replica with more lag violates monotonic reads."), likes, reads="turn"),
            preset("stuck", _("Synchronous replication"),
                   _("One stalled replica blocks every write."),
                   waits, copies="3", way_s=0.5, stuck_from_s=4.0, stuck_s=5.0),
            preset("alone", _("Synchronous with a timeout"),
                   _("After the timeout, replication silently becomes asynchronous."), lost,
                   copies="2", patience="1", gone=True, stuck="both", stuck_from_s=6.0, stuck_s=6.0),
            preset("idle", _("Idle primary"), _("Measure lag by comparing LSNs, not by the age of the last write."),
                   _how_many("alarm"), quiet=True),
            preset("session", _("LSN tracking"),
                   _("Storing one LSN in the session provides both read-your-writes and monotonic reads."), spared,
                   reads="session", stuck="both", stuck_from_s=2.0, stuck_s=4.0),
        ]  # fmt: skip

    def compute(self, params: Mapping[str, Any]) -> Json:
        run = played(params)
        pages, broken = self._pages(run, params["reads"])
        lost = lost_changes(run) if params["gone"] else []
        moments = [n * STEP_S for n in range(round(END_S / STEP_S) + 1)]
        told = [page for page in pages if page.broken]
        waits_s = [(write.done_s or END_S) - write.asked_s for write in run.writes]
        lag, wait = text_number(max(run.lag_s(FAR, at_s) for at_s in moments), 1), text_number(max(waits_s), 1)
        slowest = _("Replica C lagged by up to {lag} s, and the slowest write took {wait} s.", lag=lag, wait=wait)
        answers = _answers(run, pages, lost, params)
        numbers = [
            number(_("Session guarantee violations"), len(told)),
            number(_("Reads served by the primary"), sum(page.server == "primary" for page in pages)),
            number(_("Max write latency (s)"), wait),
            number(_("Max lag on C (writes)"), max(run.lag(FAR, at_s) for at_s in moments)),
            number(_("Max lag on C (s)"), lag),
            number(_("Acknowledged writes lost"), len(lost)),
        ]
        about_reads = not (params["quiet"] or params["gone"]) and params["copies"] == "1"
        steps = _read_steps(pages) if about_reads else _write_steps(run, params)
        reloads = _reloads(pages) if about_reads and params["reads"] == "same" and not params["stuck_s"] else []
        steps = _reload_steps(run, reloads) if reloads else steps
        return {
            "reloads": reloads,
            "guide": sorted(_stall_steps(params) + steps, key=lambda one: one["at"]),
            "featured": "way_s" if params["copies"] == "1" else "patience",
            "about_reads": about_reads,
            "profiles": [f"{name_in(n)} ♥{likes_in(n)}" for n in range(len(run.writes) + 1)],
            "logs": {name: [[at_s, n] for at_s, n in run.lengths[name] if at_s <= END_S] for name in SERVERS},
            "writes": [[write.asked_s, write.done_s] for write in run.writes],
            "saved": SAVED,
            "pages": [_page(page) for page in pages],
            "step_s": STEP_S,
            "lag": {name: [round(run.lag_s(name, at_s), 2) for at_s in moments] for name in SERVERS},
            "age": [round(run.age_s(FAR, at_s), 2) if run.length(FAR, at_s) else 0 for at_s in moments],
            "gone_s": GONE_S if params["gone"] else None,
            "lost": lost,
            "events": sorted({round(at_s, 3) for name in SERVERS for at_s, _n in run.lengths[name] if at_s <= END_S}
                             | set(READS_S)),
            "rest_s": steps[-1]["at"],
            "answers": answers,
            "numbers": numbers,
            "summary": " ".join([*(answers[name]["because"] for name in ("broken", "spared", "lost")), slowest]),
            "log": [_in_words(page) for page in pages],
            "notice": broken and _("Error in your class: {what}", what=broken),
        }  # fmt: skip

    def _pages(self, run: Replay, reads: str) -> tuple[list[Read], str | None]:
        if reads != "mine" or self.reader is None:
            return browse(READERS[reads](), run, [SAVED], READS_S), None
        guard = Guard(self.reader)
        pages = browse(guard, run, [SAVED], READS_S)
        return pages[: guard.reads], guard.broken


# ---------------------------------------------------------------- what the model says


def played(params: Mapping[str, Any]) -> Replay:
    """The run for these values. It goes on a little after the picture's end, so that what is under way arrives."""
    faults: list[Fault] = [crash(FIRST, GONE_S)] if params["gone"] else []
    if params["stuck_s"]:
        groups = "A | B C" if params["stuck"] == "both" else "A B | C"
        faults += partition(groups, params["stuck_from_s"], params["stuck_from_s"] + params["stuck_s"])
    return replay(
        [at_s for at_s in CHANGES_S if not params["quiet"] or at_s < QUIET_S],
        copies=int(params["copies"]),
        patience_s=None if params["patience"] == "none" else float(params["patience"]),
        lag_s={FAR: params["way_s"]},
        faults=faults,
        until_s=END_S + ON_ITS_WAY_S,
    )


def lost_changes(run: Replay) -> list[int]:
    """The acknowledged changes that no replica has in the end."""
    left = max(run.length(name, END_S + ON_ITS_WAY_S) for name in SERVERS if name != FIRST)
    return [write.index for write in run.writes if write.index > left and write.done_s is not None]


def name_in(length: int) -> str:
    """Rob's name on a server that has so many changes."""
    return _("Robert") if length >= SAVED else _("Rob")


def likes_in(length: int) -> int:
    """All other changes are likes."""
    return length - (length >= SAVED)


def _page(page: Read) -> Json:
    return {
        "at_s": page.at_s,
        "server": FIRST if page.server == "primary" else page.server,
        "length": page.length,
        "name": name_in(page.length),
        "likes": likes_in(page.length),
        "broken": page.broken,
    }


def _reloads(pages: Sequence[Read]) -> list[Json]:
    """The pages that Rob loads after saving, up to the first one with his new name, but at least three."""
    saved_s = CHANGES_S[SAVED - 1]
    later = [page for page in pages if page.at_s > saved_s]
    shown = later[: max(3, 1 + sum(page.length < SAVED for page in later))]
    return [_page(page) | {"after": text_number(page.at_s - saved_s, 1)} for page in shown]


def _in_words(page: Read) -> str:
    shown = ngettext(
        "At {at} s, server {server} returns “{name}” with {n} like.",
        "At {at} s, server {server} returns “{name}” with {n} likes.",
        likes_in(page.length),
        at=text_number(page.at_s, 1),
        server=FIRST if page.server == "primary" else page.server,
        name=name_in(page.length),
    )
    violations = {OWN_WRITE: _("This violates read-your-writes."), BACK_IN_TIME: _("This violates monotonic reads.")}
    return f"{shown} {violations[page.broken]}" if page.broken else shown


def _reload_steps(run: Replay, reloads: Sequence[Json]) -> list[Step]:
    early = _("Rob reloads {after} s after saving, while “Robert” is still on its way to the replica.")
    steps = [step(early.format(**one), one["at_s"], key=True) for one in reloads[:1] if one["broken"]]
    arrival_s = next(at_s for at_s, length in run.lengths[FAR] if length >= SAVED)
    steps += [
        step(_("The primary saves “Robert” and tells Rob, without waiting for the replica."), CHANGES_S[SAVED - 1]),
        step(_("The write reaches the replica, so any later reload shows the new name."), arrival_s),
        step("", reloads[-1]["at_s"]),
    ]
    return [one | {"since": CHANGES_S[SAVED - 1] - STEP_S, "skip_ms": 0} for one in steps]


def _stall_steps(params: Mapping[str, Any]) -> list[Step]:
    texts = {"C": _("Replication to C stalls."), "both": _("Replication to both replicas stalls.")}
    return [step(texts[params["stuck"]], params["stuck_from_s"])] if params["stuck_s"] else []


def _read_steps(pages: Sequence[Read]) -> list[Step]:
    steps = [step(_("Rob changes his name to Robert on the primary."), CHANGES_S[SAVED - 1], spot="node-A")]
    later = [page for page in pages if page.at_s > CHANGES_S[SAVED - 1]]
    drops = [[before, after] for before, after in pairwise(later) if likes_in(after.length) < likes_in(before.length)]
    notable = [page for page in later if page.broken] or [page for page in later if page.server == "primary"]
    shown = drops[0] if drops else notable[:3] or later[:1]
    for page in shown:
        steps.append(step(_in_words(page), page.at_s, spot=f"page-{pages.index(page)}", key=page is shown[-1]))
    return steps


def _write_steps(run: Replay, params: Mapping[str, Any]) -> list[Step]:
    def progress(at_s: float, key: bool) -> Step:
        done = sum(write.done_s is not None and write.done_s <= at_s for write in run.writes)
        text = _("Writes so far: {n} received by the primary, {done} acknowledged, and {far} copied to C.",
                 n=run.length(FIRST, at_s), done=done, far=run.length(FAR, at_s))  # fmt: skip
        return step(text, at_s, spot="row-A", key=key)

    if params["gone"]:
        return [progress(GONE_S - STEP_S, True), step(_("The primary's disk fails."), GONE_S, spot="row-A")]
    if params["quiet"]:
        age = _("The primary is idle, and C's latest write is now {n} s old.",
                n=text_number(run.age_s(FAR, ALARM_S), 1))  # fmt: skip
        return [progress(QUIET_S, False), step(age, ALARM_S, spot="row-A row-C", key=True)]
    until_s = min(END_S, max(QUIET_S, params["stuck_from_s"] + params["stuck_s"]))
    return [progress(CHANGES_S[1] - STEP_S, False), progress(until_s - STEP_S, True)]


def _words() -> Json:
    return {
        "primary": _("Primary"),
        "replica": _("Replica"),
        "old_name": _("Rob"),
        "new_name": _("Robert"),
        "logs": _("Logs"),
        "entries": _("♥ like, ✎ new name"),
        "lacks": _("{n} behind"),
        "waiting": _("Waiting for replicas"),
        "lag": _("C's lag: {n} s"),
        "age": _("Last write age: {n} s"),
        "seconds": _("{n} s"),
        "hint": _("Click A to fail its disk, or a link to stall it."),
        "stuck": {"C": _("C stalled"), "both": _("B and C stalled")},
        "lost": _("Acked but lost: {n}"),
        "gone": _("Disk failure"),
        "stale": _("old name"),
        "fresh": _("new name"),
        "stalled": _("link stalled"),
        "save": _("save “Robert”"),
        "copy": _("lag {n} s"),
        "reload": _("Reload after {after} s"),
        "reads": _("Reads"),
        "reloads": _("Rob's reloads"),
        "saved": _("saved"),
        "returned": _("reload returns “{name}”"),
    }


# ---------------------------------------------------------------- questions


def _how_many(name: str) -> Json:
    texts = {
        "old": _("Rob changes his name to Robert, then reloads every 1.5 s from a replica that "
                 "lags by 2 s. How many reloads still show his old name?"),
        "broken": _("Rob changes his name, and your class picks the server for each of his seven page loads. How many "
                    "of them violate read-your-writes or monotonic reads?"),
        "alarm": _("Writes stop at 4 s. At 10 s, a lag alert fires because the latest write on replica C is more than "
                   "5 s old. How many writes is C missing?"),
    }  # fmt: skip
    return question(texts[name], [("none", "0"), ("few", "1–2"), ("more", _("3 or more"))], name=name)


def _few(n: int) -> str:
    return "none" if n == 0 else "few" if n <= 2 else "more"


def _answers(run: Replay, pages: Sequence[Read], lost: Sequence[int], params: Mapping[str, Any]) -> Json:
    saved_s = run.writes[SAVED - 1].done_s
    old = [page for page in pages if saved_s is not None and page.at_s > saved_s and page.length < SAVED]
    broken = sum(bool(page.broken) for page in pages)
    likes = [likes_in(page.length) for page in pages]
    falls = any(after < before for before, after in pairwise(likes))
    from_s, to_s = params["stuck_from_s"], params["stuck_from_s"] + params["stuck_s"]
    meanwhile = [write for write in run.writes if from_s <= write.asked_s < to_s]
    done = sum(write.done_s is not None and write.done_s < to_s for write in meanwhile)
    lacks = run.lag(FAR, ALARM_S)
    primary = sum(page.server == "primary" for page in pages)
    return {
        "old": outcome(_few(len(old)), ngettext(
            "Rob sees his old name on {n} reload.", "Rob sees his old name on {n} reloads.", len(old))),
        "broken": outcome(_few(broken), ngettext(
            "{n} read violated a session guarantee.", "{n} reads violated a session guarantee.", broken)
            if broken else _("No reads violated a session guarantee.")),
        "likes": outcome("falls" if falls else "grows" if len(set(likes)) > 1 else "still",
                         _("On successive reloads, Rob sees these like counts: {likes}.",
                           likes=", ".join(map(str, likes)))),
        "waits": outcome(_share(done, len(meanwhile)), ngettext(
            "During the stall, the primary received {n} write and acknowledged {done}.",
            "During the stall, the primary received {n} writes and acknowledged {done}.", len(meanwhile), done=done)),
        "lost": outcome("none" if not lost else "one" if len(lost) == 1 else "more", ngettext(
            "The disk failure destroyed {n} acknowledged write that hadn't reached any replica.",
            "The disk failure destroyed {n} acknowledged writes that hadn't reached any replica.",
            len(lost)) if lost else _("No acknowledged writes were lost.")),
        "alarm": outcome(_few(lacks), ngettext(
            "Replica C is missing {n} write.", "Replica C is missing {n} writes.", lacks) if lacks else
            _("Replica C is fully caught up. Its latest write is {age} s old, but that's idle time, not lag.",
              age=text_number(run.age_s(FAR, ALARM_S), 1))),
        "spared": outcome(_share(primary, len(pages)), ngettext(
            "The primary served {n} read, and the replicas served {rest}.",
            "The primary served {n} reads, and the replicas served {rest}.", primary, rest=len(pages) - primary)),
    }  # fmt: skip


def _share(n: int, of: int) -> str:
    return "none" if n == 0 else "all" if n == of else "some"


def replication_panel(reader: Callable[[], Any] | None = None, **params: Any) -> ReplicationPanel:
    """The panel of replicas that lag; `reader` is your class, which then says where Rob's reads go.

    `params` set the controls at the start: `replication_panel(way_s=0.5)`; ValueError for one that it does not have.
    """
    return ReplicationPanel(reader, **params)
