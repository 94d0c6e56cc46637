"""The task-queue panel: a controller hands emails to workers, and customers get none, one or two.

The rules are those of `faultlab.models.task_queue`.
"""

from __future__ import annotations

from collections.abc import Mapping
from itertools import groupby
from typing import Any

from faultlab._compat import retired_names
from faultlab.i18n import _, ngettext, plural_forms
from faultlab.i18n import number as written
from faultlab.models.task_queue import DIED, DONE, REPEATED, UNHEARD, Outcome, Work, carry_out
from faultlab.widgets.kit._guide import Step, step
from faultlab.widgets.kit.panel import (
    Json,
    Panel,
    choice,
    number,
    outcome,
    preset,
    question,
    slider,
    toggle,
)

__getattr__ = retired_names(__name__)
CUSTOMERS, WORKERS = 9, "ABC"
MORTAL = 2  # worker C
SILENT = 1  # the task whose ack is lost: the email to customer 2
AXIS_ENDS_S = (20, 40)
_ACK_IN_FLIGHT_S = 0.435
EARLY, LATE = "early", "late"


class TaskQueuePanel(Panel):
    """Tasks of three workers, and what their customers get; see the module's docstring."""

    topic = "task_queue"

    def describe(self) -> Json:
        return {
            "title": _("Task queue: delivery guarantees"),
            "chance": False,
            "question": none_question(),
            "controls": [
                choice("acknowledged", _("When to ack"), EARLY, [(EARLY, _("On receipt")), (LATE, _("On completion"))]),
                slider("patience_s", _("Visibility timeout"), 5, 1, 12, 1, _("s")),
                slider("work_s", _("Task duration"), 3, 1, 4, 0.5, _("s")),
                toggle("report_lost", _("Lost ack for task 2"), False),
                toggle("key", _("Idempotency keys"), False),
                slider("dies_s", _("Worker C crash time"), 4, 0, 19, 0.5, _("s"), drawn=True),
                slider("away_s", _("Worker C downtime"), 4, 0, 16, 0.5, _("s"), drawn=True),
            ],
            "presets": presets(),
            "reading": _("Each envelope is a task: one email to send."),
            "time": {"end_s": AXIS_ENDS_S[0], "speeds": [1, 3, 10]},
            "words": _words(),
        }

    def compute(self, params: Mapping[str, Any]) -> Json:
        work = work_of(params)
        found = carry_out(work)
        variants = [carry_out(work_of({**params, **one})) for one in VARIANTS]
        return {
            "guide": _steps(found, work),
            "featured": "patience_s" if work.late else "work_s",
            "workers": list(WORKERS),
            "attempts": attempts(found, work),
            "mails": [arrivals(found, work, task) for task in range(CUSTOMERS)],
            "time_end_s": next(end_s for end_s in AXIS_ENDS_S if found.end_s <= end_s),
            "rest_s": found.end_s,
            "events": sorted({moment for one in found.attempts for moment in (one.begin_s, one.end_s)}),
            "answers": answers(found, work),
            "columns": [_("Ack on receipt"), _("Ack on completion"), _("Ack on completion, with keys")],
            "numbers": [
                number(_("Customers with no email"), *(len(one.lost) for one in variants)),
                number(_("Customers with duplicate emails"), *(len(one.doubled) for one in variants)),
                number(_("Task deliveries"), *(len(one.attempts) for one in variants)),
                number(_("Time to drain the queue (s)"), *(written(one.end_s, 1) for one in variants)),
            ],
            "summary": f"{told_lost(found)} {told_mails(found)}",
        }


# ---------------------------------------------------------------- what the model says

VARIANTS = ({"acknowledged": EARLY}, {"acknowledged": LATE, "key": False}, {"acknowledged": LATE, "key": True})


def work_of(params: Mapping[str, Any]) -> Work:
    dies_s, away_s = params["dies_s"], params["away_s"]
    return Work(
        tasks_s=(params["work_s"],) * CUSTOMERS,
        workers=len(WORKERS),
        late=params["acknowledged"] == LATE,
        patience_s=params["patience_s"],
        idempotent=params["key"],
        dies_s={MORTAL: dies_s} if away_s else {},
        back_s={MORTAL: dies_s + away_s},
        unheard=[SILENT] if params["report_lost"] else [],
    )


def attempts(found: Outcome, work: Work) -> Json:
    """Each attempt, and when the queue lost its patience with it: null if a report came in time."""
    listed = []
    for _task, group in groupby(sorted(found.attempts, key=lambda one: (one.task, one.begin_s)), lambda one: one.task):
        *given_up, last = group
        listed += [[*vars(one).values(), one.begin_s + work.patience_s] for one in given_up]
        listed.append([*vars(last).values(), None])
    return listed


def arrivals(found: Outcome, work: Work, task: int) -> list[float]:
    """When the customer of this task gets an email."""
    return sorted(one.end_s for one in found.attempts if one.task == task and one.end in (DONE, UNHEARD))


def trouble_s(found: Outcome, work: Work) -> float:
    """Until when everything goes well."""
    ended_s = [one.end_s for one in found.attempts if one.end in (DIED, UNHEARD, REPEATED)]
    return min([work.tasks_s[0], *ended_s, *([work.patience_s] if work.late else [])])


# ---------------------------------------------------------------- questions


def none_question() -> Json:
    return question(
        _("The queue deletes each email task once a worker acknowledges receiving it. Worker C crashes mid-task, "
          "then restarts. How many customers get no email?"),
        [("none", _("No customers")), ("one", _("One customer")), ("several", _("Several customers"))],
        name="none",
    )  # fmt: skip


def presets() -> list[Json]:
    later = question(
        _("Workers ack on completion, and the queue redelivers any task that isn't acked within 8 s. Worker C "
          "crashes during its second task. How much does the crash delay the last email?"),
        [("short", _("By 2 s or less")), ("middle", _("By 2 to 6 s")), ("long", _("By more than 6 s"))],
        name="later",
    )  # fmt: skip
    count = question(
        _("Each email takes 3 s to send, but the queue redelivers any task that isn't acked within 2 s. No workers "
          "crash. How many emails do the nine customers get in total?"),
        [("nine", _("{n} or fewer",
                    n=9)), ("some", _("{a} to {b}", a=10, b=14)), ("twice", _("{a} to {b}", a=15, b=20)),
         ("more", _("More than {n}", n=20))],
        name="count",
    )  # fmt: skip
    two = question(
        _("Workers ack on completion. A worker sends the email to customer 2, but its ack never reaches the queue. "
          "How many emails does that customer get?"),
        [("0", _("No emails")), ("1", _("One email")), ("2", _("Two emails"))],
        name="two",
    )  # fmt: skip
    key = question(
        _("Each email has a unique key, and the email service ignores keys it has already seen. The ack for task 2 "
          "is lost. How many times does the task run, and how many emails arrive?"),
        [("1 1", _("One run, one email")), ("2 1", _("Two runs, one email")), ("2 2", _("Two runs, two emails"))],
        name="key",
    )  # fmt: skip
    calm = {"acknowledged": LATE, "dies_s": 19, "away_s": 0}
    return [
        preset("early", _("Ack on receipt"),
               _("Acking on receipt gives at-most-once delivery: a crashed task is never retried.")),
        preset("late", _("Ack on completion"),
               _("This is at-least-once delivery. Task 6 is retried, but only after the visibility timeout."), later,
               acknowledged=LATE, patience_s=8),
        preset("impatient", _("Short timeout"),
               _("A task that outlasts the visibility timeout runs twice."), count,
               patience_s=2, **calm),
        preset("report", _("Lost ack"),
               _("The queue can't tell a lost ack from a crash, so it redelivers a finished task."), two,
               report_lost=True, **calm),
        preset("key", _("Idempotent task"),
               _("The key prevents a duplicate email, but the task still runs twice."), key,
               report_lost=True, key=True, **calm),
    ]  # fmt: skip


def answers(found: Outcome, work: Work) -> dict[str, Json]:
    plain_s = carry_out(Work(work.tasks_s, work.workers)).end_s
    first_s = max(min(mails, default=0.0) for mails in (arrivals(found, work, n) for n in range(CUSTOMERS)))
    more_s = first_s - plain_s
    sent = sum(found.effects.values())
    tried = sum(one.task == SILENT for one in found.attempts)
    got = found.effects[SILENT]
    told_first = _("The last customer's email arrives at {end} s, compared with {plain} s when nothing fails.",
                   end=written(first_s, 1), plain=written(plain_s, 1))  # fmt: skip
    runs = ngettext("Task 2 ran {n} time.", "Task 2 ran {n} times.", tried)
    emails = ngettext("Its customer received {n} email.", "Its customer received {n} emails.", got)
    return {
        "none": outcome("none" if not found.lost else "one" if len(found.lost) == 1 else "several", told_lost(found)),
        "later": outcome("long" if found.lost or more_s > 6 else "middle" if more_s > 2 else "short",
                         told_lost(found) if found.lost else told_first),
        "count": outcome("nine" if sent <= 9 else "some" if sent < 15 else "twice" if sent <= 20 else "more",
                         told_mails(found)),
        "two": outcome(str(got), f"{runs} {emails}"),
        "key": outcome(f"{tried} {got}", f"{runs} {emails}"),
    }  # fmt: skip


def _steps(found: Outcome, work: Work) -> list[Step]:
    # Follow the task that the crash interrupts, if there's time to show its ack first.
    own = next((one for one in found.attempts if one.end == DIED and one.end_s - one.begin_s >= 1), found.attempts[0])
    taken = _("{name} takes task {n} and acknowledges (acks) it immediately.", name=WORKERS[own.worker], n=own.task + 1)
    deleted = _("The queue deletes every acked task, even though its email hasn't been sent.")
    steps = [
        step(taken, own.begin_s + _ACK_IN_FLIGHT_S, since=own.begin_s, skip_ms=2500),
        step(deleted, own.begin_s + 0.7, says=_("The only copy"), row="workers", column=own.worker),
    ]
    if work.late:
        text = _("The queue keeps each task until a worker finishes it and sends an ack.")
        steps = [step(text, trouble_s(found, work) * 0.7, says=_("Hidden, not deleted"))]
    crash = _("The queue still has a copy") if work.late else _("The only copy is lost")
    faults = {
        DIED: (_("Worker {name} crashes in the middle of task {n}."), crash, "workers"),
        UNHEARD: (_("Worker {name} sends email {n}, but its ack is lost."), _("Email sent"), "inboxes"),
    }
    notable = [(one, one.end_s, *faults[one.end]) for one in found.attempts if one.end in faults]
    retries = [one for i, one in enumerate(found.attempts) if any(one.task == old.task for old in found.attempts[:i])]
    text = _("No ack arrived before the timeout, so worker {name} runs task {n} again.")
    notable += [(one, (one.begin_s + one.end_s) / 2, text, _("Second run"), "workers") for one in retries[:1]]
    for i, (one, at_s, text, says, row) in enumerate(notable):
        caption = text.format(name=WORKERS[one.worker], n=one.task + 1)
        column = one.worker if row == "workers" else one.task
        steps.append(step(caption, at_s, key=i == 0, says=says, row=row, column=column))
    task = next(iter(found.lost), notable[0][0].task if notable else own.task)
    count = found.effects[task]
    says = _("Emails received: {n}", n=count) if count else _("Never sent")
    tone = "ok" if count == 1 else "failed"
    return [*steps, step("", found.end_s, says=says, tone=tone, row="inboxes", column=task, travel_ms=6000)]


def told_lost(found: Outcome) -> str:
    if not found.lost:
        return _("Every customer gets an email.")
    return _("Customer {n} gets no email: the queue deleted the task before the crash.", n=found.lost[0] + 1)


def told_mails(found: Outcome) -> str:
    tries = ngettext("Workers made {n} attempt in total.", "Workers made {n} attempts in total.", len(found.attempts))
    emails = ngettext("Customers received {n} email.", "Customers received {n} emails.", sum(found.effects.values()))
    return f"{tries} {emails}"


def _words() -> Json:
    return {
        "down": _("Worker C downtime"),
        "dies": _("Worker C crash time"),
        "back": _("Worker C restart time"),
        "seconds": _("{n} s"),
        "deleted": _("Deleted"),
        "restarted": _("restarted"),
        "inboxes": _("Recipients"),
        "workers": _("Workers"),
        "sent": plural_forms("{n} email for 9 customers", "{n} emails for 9 customers"),
        "queue": _("Queue"),
    }


def task_queue_panel(**params: Any) -> TaskQueuePanel:
    """The panel of tasks and workers: `task_queue_panel(acknowledged="late")`. ValueError for a value that it does not
    offer."""
    return TaskQueuePanel(**params)
