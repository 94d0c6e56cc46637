"""The replication panel: what Rob sees when he changes his name to Robert and reloads his page from a lagging replica.

The primary takes one write per second. One of them is Rob's new name, and all the others are likes, so the length of a
server's log determines the page it serves. A page violates *read-your-writes* if it lacks Rob's acknowledged
write, and *monotonic reads* if it's older than a page he has already seen. A stalled replica is cut off from the
primary, but it still serves reads.

`models/sessions.py` runs the simulation. A learner's class with `wrote`, `read`, and `choose` can route Rob's reads.
"""

from collections.abc import Callable, Mapping, Sequence
from itertools import pairwise
from operator import itemgetter
from typing import Any

from faultlab.i18n import _, ngettext
from faultlab.models import sessions
from faultlab.models.replication import FIRST, SERVERS, Position
from faultlab.models.sessions import BACK_IN_TIME, OWN_WRITE, Read, Reader, Replay, browse, replay
from faultlab.sim.faults import Fault, crash, partition
from faultlab.widgets.kit.answers import option_for, share_option
from faultlab.widgets.kit.guide import Step, step
from faultlab.widgets.kit.panel import LearnerTimeout, Panel, explain
from faultlab.widgets.kit.parts import choice, group, number, outcome, preset, question, slider, text_number, toggle

END_S = 12.0
GONE_S = 11.0  # when the primary's disk fails, if `gone` is on
QUIET_S = 4.0  # when writes stop, if `quiet` is on
ON_ITS_WAY_S = 5.0  # the simulation runs this long past `END_S`, so that in-flight writes arrive
CHANGES_S = [0.5 + n for n in range(11)]  # the times of the writes
SAVED = 3  # the log index of Rob's new name, counting from 1
_SAVED_S = CHANGES_S[SAVED - 1]
READS_S = [1.3 + 1.5 * n for n in range(7)]  # the times of Rob's page loads
ALARM_S = 10.0  # when the lag alert in the "alarm" question fires
STEP_S = 0.1  # the interval at which lag is sampled
FAR = "C"  # the lagging replica
READERS: dict[str, Callable[[], Reader]] = {
    "turn": sessions.AnyReplica,
    "same": sessions.SameReplica,
    "session": sessions.Session,
    "primary": sessions.PrimaryOnly,
}

Json = dict[str, Any]


class Guard:
    """Wrap a learner's reader so that its errors can't break the panel.

    After the first error, kept in `broken`, the reader isn't called again. `reads` counts its valid choices."""

    def __init__(self, make: Callable[[], Any]) -> None:
        self.broken: str | None = None
        self.reads = 0
        self.inner = self._try(make)

    def wrote(self, position: Position) -> None:
        self._try(lambda: self.inner.wrote(position))

    def read(self, position: Position) -> None:
        self._try(lambda: self.inner.read(position))

    def choose(self, replicas: Mapping[str, Position]) -> str:
        servers = (*replicas, "primary")
        chosen = self._try(lambda: self.inner.choose(dict(replicas)))
        if self.broken is None and chosen not in servers:
            message = _("choose() returned {given!r}, which isn't a server. Return one of: {known}.")
            self.broken = message.format(given=chosen, known=", ".join(servers))
        if self.broken is not None:
            return "primary"
        self.reads += 1
        return str(chosen)

    def _try(self, call: Callable[[], Any]) -> Any:
        if self.broken is None:
            try:
                return call()
            except (Exception, LearnerTimeout) as error:
                self.broken = explain(error)
        return None


class ReplicationPanel(Panel):
    topic = "replication"

    def __init__(self, reader: Callable[[], Any] | None = None, **params: Any) -> None:
        self.reader = reader
        super().__init__(**params)

    def describe(self) -> Json:
        return {
            "title": _("Replication lag and stale reads"),
            "chance": False,
            "question": _count_question("old" if self.reader is None else "broken"),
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
        modes = [("1", _("Asynchronous")), ("2", _("Wait for one replica")), ("3", _("Wait for all replicas"))]
        timeouts = [("none", _("No limit")), ("1", _("{n} s", n=1)), ("3", _("{n} s", n=3))]
        if self.reader is not None:
            readers.insert(0, ("mine", _("Your class ({name})", name=getattr(self.reader, "__name__", "?"))))
        return [
            *group(
                _("Primary server"),
                choice("copies", _("Replication mode"), "1", modes, menu=True),
                choice("patience", _("Replica timeout"), "none", timeouts),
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
        ]

    def _presets(self) -> list[Json]:
        opening = preset("same", _("Reload after saving"), _("A lagging replica can hide your own write from you."))
        if self.reader is not None:
            advice = _("Stall both replicas to check that your class falls back to the primary.")
            opening = preset("mine", _("Your implementation"), advice)
        scenarios = [opening]

        text = _(
            "Rob's page gets a new like every second. His reloads alternate between two replicas, one of which lags by "
            "2 s. What happens to the like count he sees?"
        )
        options = [
            ("grows", _("It never goes down")),
            ("falls", _("It sometimes drops")),
            ("still", _("It never changes")),
        ]
        prediction = question(text, options, name="likes")
        takeaway = _("Switching to a replica with more lag violates monotonic reads.")
        scenarios.append(preset("turn", _("Alternating replicas"), takeaway, prediction, reads="turn"))

        text = _(
            "The primary waits for all replicas before acknowledging a write. Replica C stalls for 5 s. How many new "
            "writes are acknowledged during the stall?"
        )
        options = [
            ("none", _("None of the writes")),
            ("some", _("Some of the writes")),
            ("all", _("All of the writes")),
        ]
        prediction = question(text, options, name="waits")
        takeaway = _("One stalled replica blocks every write.")
        settings: dict[str, Any] = {"copies": "3", "way_s": 0.5, "stuck_from_s": 4.0, "stuck_s": 5.0}
        scenarios.append(preset("stuck", _("Synchronous replication"), takeaway, prediction, **settings))

        text = _(
            "The primary waits up to 1 s for a replica, then acknowledges the write anyway. Both replicas stall at "
            "6 s, and the primary's disk fails at 11 s. How many acknowledged writes are lost?"
        )
        options = [("none", _("None of the writes")), ("one", _("Only the last write")), ("more", _("Several writes"))]
        prediction = question(text, options, name="lost")
        takeaway = _("After the timeout, replication silently becomes asynchronous.")
        settings = {"copies": "2", "patience": "1", "gone": True, "stuck": "both", "stuck_from_s": 6.0, "stuck_s": 6.0}
        scenarios.append(preset("alone", _("Synchronous with a timeout"), takeaway, prediction, **settings))

        takeaway = _("Measure lag by comparing LSNs, not by the age of the last write.")
        scenarios.append(preset("idle", _("Idle primary"), takeaway, _count_question("alarm"), quiet=True))

        text = _(
            "Rob's session tracks the highest LSN it has seen and reads from any replica that's reached that LSN. Both "
            "replicas stall from 2 s to 6 s. How many of his seven reads go to the primary?"
        )
        options = [("none", _("None of the reads")), ("some", _("Some of the reads")), ("all", _("All of the reads"))]
        prediction = question(text, options, name="spared")
        takeaway = _("Storing one LSN in the session provides both read-your-writes and monotonic reads.")
        settings = {"reads": "session", "stuck": "both", "stuck_from_s": 2.0, "stuck_s": 4.0}
        scenarios.append(preset("session", _("LSN tracking"), takeaway, prediction, **settings))
        return scenarios

    def compute(self, params: Mapping[str, Any]) -> Json:
        run = played(params)
        pages, error = self._pages(run, params["reads"])
        lost = lost_changes(run) if params["gone"] else []
        answers = _read_answers(run, pages) | _write_answers(run, lost, params)

        is_about_reads = params["copies"] == "1" and not params["quiet"] and not params["gone"]
        reloads = []
        if is_about_reads and params["reads"] == "same" and not params["stuck_s"]:
            reloads = _reloads(pages)
            steps = _reload_steps(run, reloads)
        elif is_about_reads:
            steps = _read_steps(pages)
        else:
            steps = _write_steps(run, params)

        samples_s = [n * STEP_S for n in range(round(END_S / STEP_S) + 1)]
        logs = {name: [[at_s, length] for at_s, length in run.lengths[name] if at_s <= END_S] for name in SERVERS}
        appends_s = {round(at_s, 3) for log in logs.values() for at_s, _length in log}
        lag = text_number(max(run.lag_s(FAR, at_s) for at_s in samples_s), 1)
        latency = text_number(max((write.done_s or END_S) - write.asked_s for write in run.writes), 1)
        worst_case = _("Replica C lagged by up to {lag} s, and the slowest write took {wait} s.", lag=lag, wait=latency)
        return {
            "reloads": reloads,
            "guide": sorted(_stall_steps(params) + steps, key=itemgetter("at")),
            "featured": "way_s" if params["copies"] == "1" else "patience",
            "about_reads": is_about_reads,
            "profiles": [f"{name_in(n)} ♥{likes_in(n)}" for n in range(len(run.writes) + 1)],
            "logs": logs,
            "writes": [[write.asked_s, write.done_s] for write in run.writes],
            "saved": SAVED,
            "pages": [_page_data(page) for page in pages],
            "step_s": STEP_S,
            "lag": {name: [round(run.lag_s(name, at_s), 2) for at_s in samples_s] for name in SERVERS},
            "age": [round(run.age_s(FAR, at_s), 2) if run.length(FAR, at_s) else 0 for at_s in samples_s],
            "gone_s": GONE_S if params["gone"] else None,
            "lost": lost,
            "events": sorted(appends_s | set(READS_S)),
            "rest_s": steps[-1]["at"],
            "answers": answers,
            "numbers": [
                number(_("Session guarantee violations"), sum(bool(page.broken) for page in pages)),
                number(_("Reads served by the primary"), sum(page.server == "primary" for page in pages)),
                number(_("Max write latency (s)"), latency),
                number(_("Max lag on C (writes)"), max(run.lag(FAR, at_s) for at_s in samples_s)),
                number(_("Max lag on C (s)"), lag),
                number(_("Acknowledged writes lost"), len(lost)),
            ],
            "summary": " ".join([*(answers[name]["because"] for name in ("broken", "spared", "lost")), worst_case]),
            "log": [_describe_page(page) for page in pages],
            "notice": _("Error in your class: {what}", what=error) if error else None,
        }

    def _pages(self, run: Replay, reads: str) -> tuple[list[Read], str | None]:
        """Return the pages that Rob sees, up to the first error in the learner's class, and that error."""
        if reads != "mine" or self.reader is None:
            return browse(READERS[reads](), run, [SAVED], READS_S), None
        guard = Guard(self.reader)
        pages = browse(guard, run, [SAVED], READS_S)
        return pages[: guard.reads], guard.broken


def played(params: Mapping[str, Any]) -> Replay:
    """Simulate the writes and their replication. Reads don't affect them, so `browse` adds those afterward."""
    faults: list[Fault] = [crash(FIRST, GONE_S)] if params["gone"] else []
    if params["stuck_s"]:
        groups = "A | B C" if params["stuck"] == "both" else "A B | C"
        faults += partition(groups, params["stuck_from_s"], params["stuck_from_s"] + params["stuck_s"])
    return replay(
        [at_s for at_s in CHANGES_S if not params["quiet"] or at_s < QUIET_S],
        copies=int(params["copies"]),  # the servers that must have a write before it's acknowledged
        patience_s=None if params["patience"] == "none" else float(params["patience"]),
        lag_s={FAR: params["way_s"]},
        faults=faults,
        until_s=END_S + ON_ITS_WAY_S,
    )


def lost_changes(run: Replay) -> list[int]:
    """Return the indexes of the acknowledged writes that never reach a replica."""
    replicated = max(run.length(name, END_S + ON_ITS_WAY_S) for name in SERVERS if name != FIRST)
    return [write.index for write in run.writes if write.index > replicated and write.done_s is not None]


def name_in(length: int) -> str:
    """Return Rob's name on a server whose log has `length` writes."""
    return _("Robert") if length >= SAVED else _("Rob")


def likes_in(length: int) -> int:
    """Return the number of likes in a log of `length` writes: all of them, except for Rob's new name."""
    return length - 1 if length >= SAVED else length


def _server_of(page: Read) -> str:
    return FIRST if page.server == "primary" else page.server


def _page_data(page: Read) -> Json:
    return {
        "at_s": page.at_s,
        "server": _server_of(page),
        "length": page.length,
        "name": name_in(page.length),
        "likes": likes_in(page.length),
        "broken": page.broken,
    }


def _reloads(pages: Sequence[Read]) -> list[Json]:
    """Return the pages that Rob loads after saving, up to the first one with his new name, but at least three."""
    reloads = [page for page in pages if page.at_s > _SAVED_S]
    count = max(3, sum(page.length < SAVED for page in reloads) + 1)
    return [_page_data(page) | {"after": text_number(page.at_s - _SAVED_S, 1)} for page in reloads[:count]]


def _describe_page(page: Read) -> str:
    shown = ngettext(
        "At {at} s, server {server} returns “{name}” with {n} like.",
        "At {at} s, server {server} returns “{name}” with {n} likes.",
        likes_in(page.length),
        at=text_number(page.at_s, 1),
        server=_server_of(page),
        name=name_in(page.length),
    )
    violations = {OWN_WRITE: _("This violates read-your-writes."), BACK_IN_TIME: _("This violates monotonic reads.")}
    return f"{shown} {violations[page.broken]}" if page.broken else shown


def _reload_steps(run: Replay, reloads: Sequence[Json]) -> list[Step]:
    steps = []
    if reloads[0]["broken"]:
        text = _("Rob reloads {after} s after saving, while “Robert” is still on its way to the replica.")
        steps.append(step(text.format(after=reloads[0]["after"]), reloads[0]["at_s"], key=True))
    arrival_s = next(at_s for at_s, length in run.lengths[FAR] if length >= SAVED)
    steps += [
        step(_("The primary saves “Robert” and tells Rob, without waiting for the replica."), _SAVED_S),
        step(_("The write reaches the replica, so any later reload shows the new name."), arrival_s),
        step("", reloads[-1]["at_s"]),
    ]
    return [caption | {"since": _SAVED_S - STEP_S, "skip_ms": 0} for caption in steps]


def _stall_steps(params: Mapping[str, Any]) -> list[Step]:
    texts = {"C": _("Replication to C stalls."), "both": _("Replication to both replicas stalls.")}
    return [step(texts[params["stuck"]], params["stuck_from_s"])] if params["stuck_s"] else []


def _read_steps(pages: Sequence[Read]) -> list[Step]:
    steps = [step(_("Rob changes his name to Robert on the primary."), _SAVED_S, spot="node-A")]
    notable = _notable_pages([page for page in pages if page.at_s > _SAVED_S])
    for page in notable:
        steps.append(step(_describe_page(page), page.at_s, spot=f"page-{pages.index(page)}", key=page is notable[-1]))
    return steps


def _notable_pages(pages: list[Read]) -> list[Read]:
    """Pick the pages to narrate. Prefer a drop in the like count, then violations, then reads from the primary."""
    for before, after in pairwise(pages):
        if likes_in(after.length) < likes_in(before.length):
            return [before, after]
    violations = [page for page in pages if page.broken]
    from_primary = [page for page in pages if page.server == "primary"]
    return violations[:3] or from_primary[:3] or pages[:1]


def _write_steps(run: Replay, params: Mapping[str, Any]) -> list[Step]:
    def progress(at_s: float, *, key: bool = False) -> Step:
        acked = sum(write.done_s is not None and write.done_s <= at_s for write in run.writes)
        text = _("Writes so far: {n} received by the primary, {done} acknowledged, and {far} copied to C.")
        text = text.format(n=run.length(FIRST, at_s), done=acked, far=run.length(FAR, at_s))
        return step(text, at_s, spot="row-A", key=key)

    if params["gone"]:
        return [progress(GONE_S - STEP_S, key=True), step(_("The primary's disk fails."), GONE_S, spot="row-A")]
    if params["quiet"]:
        age = text_number(run.age_s(FAR, ALARM_S), 1)
        text = _("The primary is idle, and C's latest write is now {n} s old.", n=age)
        return [progress(QUIET_S), step(text, ALARM_S, spot="row-A row-C", key=True)]
    until_s = min(END_S, max(QUIET_S, params["stuck_from_s"] + params["stuck_s"]))
    return [progress(CHANGES_S[1] - STEP_S), progress(until_s - STEP_S, key=True)]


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


def _count_question(name: str) -> Json:
    texts = {
        "old": _(
            "Rob changes his name to Robert, then reloads every 1.5 s from a replica that "
            "lags by 2 s. How many reloads still show his old name?"
        ),
        "broken": _(
            "Rob changes his name, and your class picks the server for each of his seven page loads. How many "
            "of them violate read-your-writes or monotonic reads?"
        ),
        "alarm": _(
            "Writes stop at 4 s. At 10 s, a lag alert fires because the latest write on replica C is more than "
            "5 s old. How many writes is C missing?"
        ),
    }
    return question(texts[name], [("none", "0"), ("few", "1–2"), ("more", _("3 or more"))], name=name)


def _read_answers(run: Replay, pages: Sequence[Read]) -> Json:
    acked_s = run.writes[SAVED - 1].done_s
    stale = sum(acked_s is not None and page.at_s > acked_s and page.length < SAVED for page in pages)
    old_name = ngettext("Rob sees his old name on {n} reload.", "Rob sees his old name on {n} reloads.", stale)

    broken = sum(bool(page.broken) for page in pages)
    violations = ngettext("{n} read violated a session guarantee.", "{n} reads violated a session guarantee.", broken)
    if not broken:
        violations = _("No reads violated a session guarantee.")

    likes = [likes_in(page.length) for page in pages]
    counts = _("On successive reloads, Rob sees these like counts: {likes}.", likes=", ".join(map(str, likes)))

    from_primary = sum(page.server == "primary" for page in pages)
    routing = ngettext(
        "The primary served {n} read, and the replicas served {rest}.",
        "The primary served {n} reads, and the replicas served {rest}.",
        from_primary,
        rest=len(pages) - from_primary,
    )
    return {
        "old": outcome(_count_option(stale), old_name),
        "broken": outcome(_count_option(broken), violations),
        "likes": outcome(_trend_option(likes), counts),
        "spared": outcome(share_option(from_primary, len(pages)), routing),
    }


def _write_answers(run: Replay, lost: Sequence[int], params: Mapping[str, Any]) -> Json:
    from_s = params["stuck_from_s"]
    to_s = from_s + params["stuck_s"]
    received = [write for write in run.writes if from_s <= write.asked_s < to_s]
    acked = sum(write.done_s is not None and write.done_s < to_s for write in received)
    stall = ngettext(
        "During the stall, the primary received {n} write and acknowledged {done}.",
        "During the stall, the primary received {n} writes and acknowledged {done}.",
        len(received),
        done=acked,
    )

    loss = ngettext(
        "The disk failure destroyed {n} acknowledged write that hadn't reached any replica.",
        "The disk failure destroyed {n} acknowledged writes that hadn't reached any replica.",
        len(lost),
    )
    if not lost:
        loss = _("No acknowledged writes were lost.")

    missing = run.lag(FAR, ALARM_S)
    lag = ngettext("Replica C is missing {n} write.", "Replica C is missing {n} writes.", missing)
    if not missing:
        text = _("Replica C is fully caught up. Its latest write is {age} s old, but that's idle time, not lag.")
        lag = text.format(age=text_number(run.age_s(FAR, ALARM_S), 1))
    return {
        "waits": outcome(share_option(acked, len(received)), stall),
        "lost": outcome(option_for(len(lost), {"none": 0, "one": 1}, otherwise="more"), loss),
        "alarm": outcome(_count_option(missing), lag),
    }


def _count_option(count: int) -> str:
    return option_for(count, {"none": 0, "few": 2}, otherwise="more")


def _trend_option(likes: Sequence[int]) -> str:
    if any(after < before for before, after in pairwise(likes)):
        return "falls"
    return "grows" if len(set(likes)) > 1 else "still"


def replication_panel(reader: Callable[[], Any] | None = None, **params: Any) -> ReplicationPanel:
    """Show the panel. To route Rob's reads with your own class, pass it as `reader`.

    `params` set the controls, as in `way_s=0.5`. An invalid one raises ValueError."""
    return ReplicationPanel(reader, **params)
