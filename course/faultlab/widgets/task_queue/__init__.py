"""The task queue panel: three workers email nine customers, as simulated by `models/task_queue.py`.

Acking on receipt gives at-most-once delivery, so a crash loses an email. Acking on completion gives at-least-once
delivery, so a lost ack or a short visibility timeout duplicates one, unless idempotency keys filter it out.
"""

from collections.abc import Mapping
from itertools import groupby
from operator import attrgetter
from typing import Any

from faultlab import i18n
from faultlab.i18n import _, ngettext, plural_forms
from faultlab.models.task_queue import DIED, DONE, REPEATED, UNHEARD, Attempt, Outcome, Work, carry_out
from faultlab.widgets.kit.answers import option_for
from faultlab.widgets.kit.guide import Step, step
from faultlab.widgets.kit.panel import Json, Panel, choice, number, outcome, preset, question, slider, toggle

CUSTOMERS = 9
WORKERS = "ABC"
MORTAL = 2  # the worker that crashes: C
SILENT = 1  # the task whose ack is lost: the email to customer 2
AXIS_ENDS_S = (20, 40)  # the time axis ends at the first of these that fits the run
_ACK_IN_FLIGHT_S = 0.435  # how long after a task starts the animation shows its ack in flight
EARLY, LATE = "early", "late"  # ack on receipt, or on completion
# The columns of the metrics table.
VARIANTS = ({"acknowledged": EARLY}, {"acknowledged": LATE, "key": False}, {"acknowledged": LATE, "key": True})


class TaskQueuePanel(Panel):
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
        run = carry_out(work)
        variants = [carry_out(work_of({**params, **changes})) for changes in VARIANTS]
        return {
            "guide": _steps(run, work),
            "featured": "patience_s" if work.late else "work_s",
            "workers": list(WORKERS),
            "attempts": attempts(run, work),
            "mails": [arrivals(run, work, task) for task in range(CUSTOMERS)],
            "time_end_s": next(end_s for end_s in AXIS_ENDS_S if run.end_s <= end_s),
            "rest_s": run.end_s,
            "events": sorted({moment for attempt in run.attempts for moment in (attempt.begin_s, attempt.end_s)}),
            "answers": answers(run, work),
            "columns": [_("Ack on receipt"), _("Ack on completion"), _("Ack on completion, with keys")],
            "numbers": [
                number(_("Customers with no email"), *(len(variant.lost) for variant in variants)),
                number(_("Customers with duplicate emails"), *(len(variant.doubled) for variant in variants)),
                number(_("Task deliveries"), *(len(variant.attempts) for variant in variants)),
                number(_("Time to drain the queue (s)"), *(i18n.number(variant.end_s, 1) for variant in variants)),
            ],
            "summary": f"{told_lost(run)} {told_mails(run)}",
        }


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
    """Return each attempt as [task, worker, begin_s, end_s, ending, visibility deadline or None if it's the last]."""
    rows = []
    by_task = sorted(found.attempts, key=attrgetter("task", "begin_s"))
    for _task, group in groupby(by_task, key=attrgetter("task")):
        *timed_out, last = group
        rows += [[*vars(attempt).values(), attempt.begin_s + work.patience_s] for attempt in timed_out]
        rows.append([*vars(last).values(), None])
    return rows


def arrivals(found: Outcome, work: Work, task: int) -> list[float]:
    """Return the times at which a task's customer receives an email."""
    sent = [attempt for attempt in found.attempts if attempt.end in (DONE, UNHEARD)]
    return sorted(attempt.end_s for attempt in sent if attempt.task == task)


def trouble_s(found: Outcome, work: Work) -> float:
    """Return the time of the first fault or visibility timeout, or the duration of one task if that's shorter."""
    times_s = [attempt.end_s for attempt in found.attempts if attempt.end in (DIED, UNHEARD, REPEATED)]
    if work.late:
        times_s.append(work.patience_s)
    return min([work.tasks_s[0], *times_s])


def none_question() -> Json:
    text = _(
        "The queue deletes each email task once a worker acknowledges receiving it. Worker C crashes mid-task, then "
        "restarts. How many customers get no email?"
    )
    options = [("none", _("No customers")), ("one", _("One customer")), ("several", _("Several customers"))]
    return question(text, options, name="none")


def presets() -> list[Json]:
    no_crash = {"acknowledged": LATE, "dies_s": 19, "away_s": 0}
    takeaway = _("Acking on receipt gives at-most-once delivery: a crashed task is never retried.")
    scenarios = [preset("early", _("Ack on receipt"), takeaway)]

    text = _(
        "Workers ack on completion, and the queue redelivers any task that isn't acked within 8 s. Worker C crashes "
        "during its second task. How much does the crash delay the last email?"
    )
    options = [("short", _("By 2 s or less")), ("middle", _("By 2 to 6 s")), ("long", _("By more than 6 s"))]
    prediction = question(text, options, name="later")
    takeaway = _("This is at-least-once delivery. Task 6 is retried, but only after the visibility timeout.")
    scenarios.append(preset("late", _("Ack on completion"), takeaway, prediction, acknowledged=LATE, patience_s=8))

    text = _(
        "Each email takes 3 s to send, but the queue redelivers any task that isn't acked within 2 s. No workers "
        "crash. How many emails do the nine customers get in total?"
    )
    options = [
        ("nine", _("{n} or fewer", n=9)),
        ("some", _("{a} to {b}", a=10, b=14)),
        ("twice", _("{a} to {b}", a=15, b=20)),
        ("more", _("More than {n}", n=20)),
    ]
    prediction = question(text, options, name="count")
    takeaway = _("A task that outlasts the visibility timeout runs twice.")
    scenarios.append(preset("impatient", _("Short timeout"), takeaway, prediction, patience_s=2, **no_crash))

    text = _(
        "Workers ack on completion. A worker sends the email to customer 2, but its ack never reaches the queue. How "
        "many emails does that customer get?"
    )
    prediction = question(text, [("0", _("No emails")), ("1", _("One email")), ("2", _("Two emails"))], name="two")
    takeaway = _("The queue can't tell a lost ack from a crash, so it redelivers a finished task.")
    scenarios.append(preset("report", _("Lost ack"), takeaway, prediction, report_lost=True, **no_crash))

    text = _(
        "Each email has a unique key, and the email service ignores keys it has already seen. The ack for task 2 is "
        "lost. How many times does the task run, and how many emails arrive?"
    )
    options = [("1 1", _("One run, one email")), ("2 1", _("Two runs, one email")), ("2 2", _("Two runs, two emails"))]
    prediction = question(text, options, name="key")
    takeaway = _("The key prevents a duplicate email, but the task still runs twice.")
    scenarios.append(preset("key", _("Idempotent task"), takeaway, prediction, report_lost=True, key=True, **no_crash))
    return scenarios


def answers(found: Outcome, work: Work) -> dict[str, Json]:
    # "two" and "key" are both about the task whose ack is lost.
    runs = sum(attempt.task == SILENT for attempt in found.attempts)
    emails = found.effects[SILENT]
    because = ngettext("Task 2 ran {n} time.", "Task 2 ran {n} times.", runs)
    because += " " + ngettext("Its customer received {n} email.", "Its customer received {n} emails.", emails)

    sent = sum(found.effects.values())
    total = option_for(sent, {"nine": CUSTOMERS, "some": 14, "twice": 20}, otherwise="more")
    return {
        "none": outcome(option_for(len(found.lost), {"none": 0, "one": 1}, otherwise="several"), told_lost(found)),
        "later": _delay_outcome(found, work),
        "count": outcome(total, told_mails(found)),
        "two": outcome(str(emails), because),
        "key": outcome(f"{runs} {emails}", because),
    }


def _delay_outcome(run: Outcome, work: Work) -> dict[str, str]:
    """Compare the time by which every customer has an email with that of a run without faults."""
    if run.lost:
        return outcome("long", told_lost(run))
    healthy_s = carry_out(Work(work.tasks_s, work.workers)).end_s
    last_s = max(min(arrivals(run, work, task), default=0.0) for task in range(CUSTOMERS))
    text = _("The last customer's email arrives at {end} s, compared with {plain} s when nothing fails.")
    because = text.format(end=i18n.number(last_s, 1), plain=i18n.number(healthy_s, 1))
    return outcome(option_for(last_s - healthy_s, {"short": 2, "middle": 6}, otherwise="long"), because)


def _steps(run: Outcome, work: Work) -> list[Step]:
    """Return the guide: how acks work, each fault, the first redelivery, and the affected customer's inbox."""
    # Follow the attempt that the crash interrupts, if there's time to show its ack first.
    interrupted = (attempt for attempt in run.attempts if attempt.end == DIED and attempt.end_s - attempt.begin_s >= 1)
    example = next(interrupted, run.attempts[0])
    steps = _ack_steps(run, work, example)

    notable = [attempt for attempt in run.attempts if attempt.end in (DIED, UNHEARD)]
    incidents = [_fault_step(attempt, work) for attempt in notable]
    if retry := _first_retry(run):
        text = _caption(_("No ack arrived before the timeout, so worker {name} runs task {n} again."), retry)
        middle_s = (retry.begin_s + retry.end_s) / 2
        incidents.append(step(text, middle_s, says=_("Second run"), row="workers", column=retry.worker))
        notable.append(retry)
    if incidents:
        incidents[0]["key"] = True
        example = notable[0]

    task = run.lost[0] if run.lost else example.task
    emails = run.effects[task]
    note = _("Emails received: {n}", n=emails) if emails else _("Never sent")
    tone = "ok" if emails == 1 else "failed"
    return [*steps, *incidents, step("", run.end_s, says=note, tone=tone, row="inboxes", column=task, travel_ms=6000)]


def _ack_steps(run: Outcome, work: Work, example: Attempt) -> list[Step]:
    if work.late:
        text = _("The queue keeps each task until a worker finishes it and sends an ack.")
        return [step(text, trouble_s(run, work) * 0.7, says=_("Hidden, not deleted"))]
    taken = _caption(_("{name} takes task {n} and acknowledges (acks) it immediately."), example)
    deleted = _("The queue deletes every acked task, even though its email hasn't been sent.")
    return [
        step(taken, example.begin_s + _ACK_IN_FLIGHT_S, since=example.begin_s, skip_ms=2500),
        step(deleted, example.begin_s + 0.7, says=_("The only copy"), row="workers", column=example.worker),
    ]


def _fault_step(attempt: Attempt, work: Work) -> Step:
    if attempt.end == UNHEARD:
        text = _caption(_("Worker {name} sends email {n}, but its ack is lost."), attempt)
        return step(text, attempt.end_s, says=_("Email sent"), row="inboxes", column=attempt.task)
    text = _caption(_("Worker {name} crashes in the middle of task {n}."), attempt)
    note = _("The queue still has a copy") if work.late else _("The only copy is lost")
    return step(text, attempt.end_s, says=note, row="workers", column=attempt.worker)


def _first_retry(run: Outcome) -> Attempt | None:
    tasks = [attempt.task for attempt in run.attempts]
    return next((attempt for i, attempt in enumerate(run.attempts) if attempt.task in tasks[:i]), None)


def _caption(template: str, attempt: Attempt) -> str:
    return template.format(name=WORKERS[attempt.worker], n=attempt.task + 1)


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
    """Show the panel. `params` set the controls, as in `acknowledged="late"`. An invalid one raises ValueError."""
    return TaskQueuePanel(**params)
