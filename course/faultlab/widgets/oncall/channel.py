"""The incident channel. Colleagues write on their own and answer questions, from what they can measure at that time.

Only the senior engineer knows the incident. Nothing here changes the bank, so it isn't in the action log. An answer
takes time, and the learner can keep working until it arrives.
"""

from collections.abc import Iterator, Sequence
from typing import Any, NamedTuple

from faultlab.i18n import N_, _
from faultlab.models.oncall.drill import Drill
from faultlab.models.oncall.frames import Frame
from faultlab.models.oncall.incidents import EXPERT, clue_for
from faultlab.models.oncall.system import COMPONENTS, HEALTHY, RPO_S, STEP_S
from faultlab.models.oncall.telemetry import SIGNALS
from faultlab.sim.streams import stream
from faultlab.widgets.oncall import words

MESSAGE_EVERY_S = 90
STATUS_LASTS_S = 300
FIX_SHOWS_S = 180  # After this long, an action that hasn't ended the outage is no longer a fix on its way.
WAIT_S = {"owner": 30, "support": 30, "senior": 180, "investigating": 0, "fixing": 0, "resolved": 0}
STATUSES = {
    "investigating": N_("Status: we're still investigating."),
    "fixing": N_("Status: a fix is on its way."),
    "resolved": N_("Status: customers aren't affected now."),
}
# A teammate guesses without looking at the graphs, and is right only by chance.
_GUESSES = (
    N_("Last time, restarting the cache fixed it. Worth a try?"),
    N_("It's always the latest change. I'd roll it back."),
    N_("Could it be the database? We can fail over in a minute."),
    N_("Feels like load to me. Why not scale everything to 12?"),
    N_("I heard that our cloud provider has trouble in zone-b."),
)

Written = Sequence[tuple[int, str]]  # The time and topic of everything that the learner wrote.


class Message(NamedTuple):
    at_s: int
    sender: str
    text: str
    is_own: bool = False


def prompts(drill: Drill, written: Written, component: str) -> list[dict[str, Any]]:
    labels = {f"owner {component}": _("Ask the owner of {name}", name=component), "support": _("Ask support")}
    labels["senior"] = _("Escalate to a senior engineer")
    labels |= {name: _(text) for name, text in STATUSES.items()}
    asked_s = {topic: at_s for at_s, topic in written}
    buttons = []
    for topic, label in labels.items():
        wait_s = WAIT_S[topic.split()[0]]
        remaining_s = max(0, asked_s[topic] + wait_s - drill.elapsed_s) if topic in asked_s else 0
        buttons.append({"topic": topic, "label": label, "wait_s": wait_s, "remaining_s": remaining_s})
    return buttons


def messages(drill: Drill, written: Written) -> list[Message]:
    """Return the conversation so far."""
    conversation = list(_unprompted_messages(drill, written))
    for at_s, topic in written:
        conversation += _message_and_reply(drill, at_s, topic)
    arrived = [message for message in conversation if message.at_s <= drill.elapsed_s]
    return sorted(arrived, key=lambda message: message.at_s)


def _frame_at(drill: Drill, at_s: int) -> Frame:
    """Return the last complete frame at `at_s` seconds after the page, or the latest if that's in the future."""
    return drill.frames[(drill.paged_s + min(at_s, drill.elapsed_s)) // STEP_S - 1]


def _unprompted_messages(drill: Drill, written: Written) -> Iterator[Message]:
    guesses = stream(drill.scenario.seed, "channel").sample(_GUESSES, len(_GUESSES))
    previous = _frame_at(drill, 0)
    yield Message(0, _("Support"), _support_report(previous))
    for turn, at_s in enumerate(range(MESSAGE_EVERY_S, drill.elapsed_s + 1, MESSAGE_EVERY_S)):
        frame = _frame_at(drill, at_s)
        has_recovered = frame.error_rate < HEALTHY and frame.failed_probes < HEALTHY
        if frame.error_rate > 2 * previous.error_rate + HEALTHY:
            yield Message(at_s, _("Support"), _("It just got much worse. Did we change something?"))
        elif frame.error_rate < HEALTHY <= previous.error_rate:
            yield Message(at_s, _("Support"), _("The calls are dying down. Whatever you did, thank you."))
        elif not has_recovered and turn % 2 == 0 and guesses:
            yield Message(at_s, _("Teammate"), _(guesses.pop()))
        elif not has_recovered and turn % 4 == 1 and not _has_recent_status(written, at_s):
            yield Message(at_s, _("Manager"), _("The CEO is asking about this. Can you post a status in the channel?"))
        previous = frame
    if is_loss_noticed(drill):
        failover = next(action for action in drill.actions if action.verb == "failover")
        text = _("Customers say that transfers we confirmed have disappeared!")
        yield Message(failover.at_s + MESSAGE_EVERY_S, _("Support"), text)


def _has_recent_status(written: Written, now_s: int) -> bool:
    return any(topic in STATUSES and now_s - STATUS_LASTS_S <= at_s < now_s for at_s, topic in written)


def is_loss_noticed(drill: Drill) -> bool:
    """Whether a failover lost more than the bank plans to reconcile."""
    return drill.bank.lost_writes > 0 and drill.bank.lost_s > RPO_S


def _message_and_reply(drill: Drill, at_s: int, topic: str) -> list[Message]:
    kind, _space, component = topic.partition(" ")
    # Never in the same step, because an action later in that step could change the answer.
    answered_s = at_s + max(WAIT_S[kind], STEP_S)
    frame = _frame_at(drill, answered_s)

    def exchange(question: str, sender: str, answer: str) -> list[Message]:
        return [Message(at_s, _("You"), question, is_own=True), Message(answered_s, sender, answer)]

    if kind in STATUSES:
        return exchange(_(STATUSES[kind]), _("Manager"), _reply_to_status(drill, at_s, kind))
    if kind == "support":
        return exchange(_("What are customers seeing?"), _("Support"), _support_report(frame))
    if kind == "owner" and component in COMPONENTS:
        question = _("Is anything unusual in {name}?", name=component)
        answer = _rising_graphs(drill, component, frame)
        if component == "fraud":
            answer += " " + _("If you have to cut our timeout, I approve. We'll review the unchecked transfers.")
        return exchange(question, _("Owner of {name}", name=component), answer)
    graph = words.graph_name(*clue_for(drill.scenario.incident.clue, drill.scenario.target))
    hint = _("Have a close look at the graph “{graph}”.", graph=graph)
    if drill.scenario.incident.level == EXPERT:
        hint += " " + _("Before you reach for the obvious fix, work out what it will do to the rest of the system.")
    return exchange(_("I'm stuck. Where would you look?"), _("Senior engineer"), hint)


def is_true(drill: Drill, at_s: int, status: str) -> bool:
    if status == "resolved":
        return _frame_at(drill, at_s).error_rate < HEALTHY
    if status == "fixing":
        started = [action for action in drill.actions if action.at_s <= at_s]
        has_recent = any(at_s <= action.at_s + drill.bank.controls.delay_s(action) + FIX_SHOWS_S for action in started)
        return has_recent or (bool(started) and _is_holding(drill, at_s))
    return True


def _is_holding(drill: Drill, at_s: int) -> bool:
    """Whether the errors are gone, or load is being shed until something recovers."""
    frame = _frame_at(drill, at_s)
    return frame.error_rate < HEALTHY or any(service.shed for service in frame.services.values())


def _reply_to_status(drill: Drill, at_s: int, status: str) -> str:
    if is_true(drill, at_s, status):
        return _("Thanks, that's on the status page. I'll keep everyone off your back.")
    if status == "resolved":
        return _("I posted that and had to take it back. Customers are still getting errors.")
    return _("Which fix? I don't see anything in progress.")


def _rising_graphs(drill: Drill, component: str, frame: Frame) -> str:
    """List a component's rising graphs, earliest first. Its owner can't tell a cause from a symptom."""
    rises = {signal: drill.telemetry.first_rise(component, signal, "", frame.time_s) for signal in SIGNALS[component]}
    risen = sorted((time_s, signal) for signal, time_s in rises.items() if time_s is not None)
    if not risen:
        return _("Nothing has gone up on our graphs.")
    graphs = [f"{words.signal_name(component, signal)} ({words.clock(drill, at_s)})" for at_s, signal in risen]
    return _("Here's what went up, in order: {graphs}.", graphs="; ".join(graphs))


def _support_report(frame: Frame) -> str:
    accounts, payments = frame.services["accounts"], frame.services["payments"]
    if frame.error_rate < HEALTHY:
        return _("Someone saw the alert and asked us about it. Should we expect calls?")
    if payments.late:
        return _("Customers say that they sent money, and it hasn't arrived.")
    if min(accounts.error_rate, payments.error_rate) >= HEALTHY:
        return _("Calls are coming in about both balances and transfers.")
    if payments.error_rate > accounts.error_rate:
        return _("Customers can see their balances, but their transfers are failing.")
    return _("Customers are calling about their balances. Transfers seem fine.")
