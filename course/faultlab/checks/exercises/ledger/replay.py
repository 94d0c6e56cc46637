"""Runs a test case once against the learner's service, and audits the ledger after the calls that write."""

from collections.abc import Sequence
from dataclasses import dataclass, field
from typing import Any, NoReturn

from faultlab.checks.exercises.ledger import backlogs, evidence, responses
from faultlab.checks.exercises.ledger.audit import MONEY_LOSSES, Entry, Finding, LedgerState, _total, audit
from faultlab.checks.exercises.ledger.cases import BANK_ACCOUNTS, FAULTS, WRITES, Step, _FixedFault
from faultlab.checks.exercises.ledger.checkpoints import Checkpoint, State
from faultlab.checks.exercises.ledger.losses import Attempt, loses_money
from faultlab.checks.exercises.ledger.model import Model, after_call, after_crash, after_race
from faultlab.checks.exercises.ledger.processor import Record
from faultlab.checks.exercises.ledger.scheduler import Call, Event, Outcome, QueryError, Race, Run
from faultlab.checks.judging import Failed, Trial
from faultlab.checks.judging.results.side_by_side import SideBySide
from faultlab.checks.judging.subject import SubjectError
from faultlab.checks.judging.trial import TOO_SLOW
from faultlab.i18n import _

ENTRIES = "SELECT key, account, amount FROM entries"


@dataclass
class Violation(Exception):
    """A broken rule. `rules` are the checks that the failing step depends on, any of which could explain it."""

    cause: str
    message: str
    rules: Sequence[str] = ()
    view: SideBySide | None = None
    traceback: str = ""
    needs_fault: bool = False  # whether it came from a case with a crash or race, and no simpler case explains it
    _loses_money: bool = False


@dataclass
class Replay:
    """One run of a case on a fresh database. `play` raises `Violation`, and sets `crashed`, `waited`, and `race`."""

    trial: Trial
    steps: Sequence[Step]
    waived: frozenset[str] = frozenset()
    crash_after: int | None = None
    schedule: Sequence[int] = ()
    checkpoint: Checkpoint | None = None
    crashed: bool = False
    waited: bool = False
    _audits_sparsely: bool = False  # whether to audit only after a relay, a reconciliation, and the last step
    race: Race = field(init=False)
    run: Run = field(init=False)

    def __post_init__(self) -> None:
        self.state = State()
        self.rules = ["postings"]
        self._hint = ""  # what to add to any failure of the current step
        self.is_repeat = False
        self._attempt: Attempt | None = None  # the call or race that's being judged
        # The steps before the fault are the same in every run, so only the first run audits them.
        self.audits = not (self.checkpoint and self.checkpoint.is_reached)

    def play(self) -> "Replay":
        with self._open() as self.run:
            try:
                self._play_steps()
            except Violation as violation:
                violation._loses_money = self._loses_money(violation)
                raise
        return self

    def _play_steps(self) -> None:
        if self.checkpoint and (restored := self.checkpoint.restore(self.state.processor)):
            self.state = restored
        else:
            for account in BANK_ACCOUNTS:
                self._call_or_fail(Step("open_account", (account, None)))
        for step in self.steps[self.state.position :]:
            if step.name in FAULTS and self.checkpoint:
                self.checkpoint.save(self.state)
            if self._audits_sparsely:
                self.audits = step.name in ("relay", "reconcile") or self.state.position == len(self.steps) - 1
            if step.name == "many":
                step = self._run_many(*step.args)
            else:
                self._run_step(step)
            self.state.history.finish(step)
            if self.is_repeat:
                break
            self.state.position += 1

    def _loses_money(self, violation: Violation) -> bool:
        if self._attempt is None or violation.cause in (TOO_SLOW, "refused", "method", "schema"):
            return False
        try:
            return loses_money(self._attempt, self.state, self.run, self._read_ledger)
        except Violation, Failed, SubjectError:
            return violation.cause in MONEY_LOSSES  # The service is too broken to tell us more.

    def _run_many(self, count: int, step: Step) -> Step:
        """Repeat a step, audit once at the end, and return the step with its actual count."""
        try:
            count = backlogs.size(count, self.steps, self.trial, self.run)
        except Failed as failure:
            raise Violation(*responses.stop_reason(failure)) from None
        self.run._backlog += count
        audits = self.audits
        for index, repeat in enumerate(backlogs.numbered_copies(step, count), start=1):
            self.audits = audits and index == count
            self._run_step(repeat)
        return Step("many", (count, step))

    def _open(self) -> Run:
        """Start a run. A schema's failure is cached, because exceeding a limit takes seconds each time."""
        key, memo = ("ledger schema", *self.trial.objects), self.trial.subject.memo
        if key not in memo:
            try:
                return Run(self.trial, self.state.processor)
            except Failed as failure:
                memo[key] = responses.stop_reason(failure)
        raise Violation(*memo[key])

    def _run_step(self, step: Step) -> None:
        self._attempt, self._hint = None, ""
        processor, id_of = self.state.processor, self.state.models[0]._id
        match step:
            case Step("account", (name, balance, limit)):
                self._call_or_fail(Step("open_account", (name, limit)))
                # Entries alone can stand in for an account, unless it has a limit to remember.
                if limit and all(event.kind != "sql" for event in self.state.history.latest.events):
                    self._fail(Finding("account", _("open_account ran no SQL, so the account wasn't stored.")))
                self.state.accounts.append(name)
                for model in self.state.models:
                    model.limits[name] = limit
                if balance:
                    # A name can be any text, but a key can't have a colon.
                    label = name if name.isalpha() and len(name) < 20 else len(self.state.accounts)
                    self._run_request(Step("transfer", (f"deposit-{label}", "cash", name, balance)))
            case Step("pending", bill):
                was_down, processor.is_down = processor.is_down, True
                self._run_request(Step("pay_bill", bill))
                processor.is_down = was_down
            case Step("processor_declines", (key,)):
                processor.declines.add(key)
            case Step("processor_declines", (key, account)):
                processor.declines.add(id_of(key, account))
            case Step("processor_times_out", (key, processed)):
                processor.timeouts[key] = processed
            case Step("processor_times_out_once", (key,)):
                processor.drops_next.add(key)
            case Step("processor_down" | "processor_up"):
                processor.is_down = step.name == "processor_down"
                processor.timeouts = {}
            case Step("processor_has", (client_key, account, *details)):
                key = id_of(client_key, account)
                self.state.client_keys.add(key)
                for model in self.state.models:
                    model.lost[key] = processor.decided.setdefault(key, Record(key, account, *details))
            case Step("switch_instance"):
                self.state.instance = 1 - self.state.instance
            case Step("tamper"):
                self._check_tampering(step)
            case Step("payment_status", (key, *named)):
                model = self.state.models[0]
                account = [*named, *model._callers(key), self.state.accounts[-1]][0]
                self._check_status(key, account, model.rules(Step("relay")))
            case _:
                self._run_request(step)

    def _call_or_fail(self, call: Step) -> Any:
        (outcome,) = self._execute(call)
        if finding := responses.failure(call, outcome, may_reject=False):
            self._fail(finding, traceback=responses.traceback(outcome))
        return outcome.value

    def _execute(self, step: Step) -> Sequence[Outcome]:
        calls = [Call(call.name, call.args) for call in step.calls]
        start = len(self.run.events)
        if isinstance(step, _FixedFault):
            self.crash_after, self.schedule = step.point[0], step.point
        try:
            try:
                if step.name == "race":
                    self.race = self.run.race(calls[0], calls[1], list(self.schedule))
                    self.waited = any(event.kind == "blocked" for event in self.run.events[start:])
                    return self.race.outcomes
                crash_after = self.crash_after if step.name == "crash" else None
                return [self.run.call(calls[0], crash_after, self.state.instance)]
            finally:
                self.state.history.latest = evidence.Action(step, self.run.events[start:])
        except Failed as failure:
            self._fail(responses.stop_reason(failure))

    def _run_request(self, step: Step) -> None:
        state = self.state
        self.rules = [rule for call in step.calls for rule in state.models[0].rules(call)]
        for call in step.calls:
            if call.name == "pay_bill":
                state.client_keys.add(state.models[0]._id(*call.args[:2]))
            other_caller = state.models[0]._other_caller(call)
            if other_caller is not None and state.models[0].copy().apply(call) is not ValueError:
                self._hint = responses._shared_key_hint(call.args[0], other_caller)
            elif state.models[0]._has_lookalike(call):
                self._hint = responses._lookalike_hint(*call.args[:2])
        state.processor.begin_step()
        outcomes = self._execute(step)
        self._attempt = Attempt(state.models, step.calls, outcomes)
        if step.name in FAULTS:
            self.audits = True
            self.crashed = outcomes[0].crashed
            if self.checkpoint and self.checkpoint.is_repeat(outcomes, state.history.latest.events, state.processor):
                self.is_repeat = True
                return
        self._judge(step, [outcome for outcome in outcomes if not outcome.crashed])

    def _judge(self, step: Step, outcomes: Sequence[Outcome]) -> None:
        """Keep the models that explain the outcomes. `outcomes` is empty if the call crashed."""
        state = self.state
        before, action = state.models, state.history.latest
        if step.name == "race":
            results = [result for model in before for result in after_race(model, step.calls)]
        else:
            valid_results = after_call if outcomes else after_crash
            results = [result for model in before for result in valid_results(model, step.calls[0])]
        for index, (call, outcome) in enumerate(zip(step.calls, outcomes, strict=False)):
            may_reject = any(expected[index] is ValueError for _model, expected in results)
            if finding := responses.failure(call, outcome, may_reject):
                table = None
                if step.name == "race":
                    table = evidence.balances(before[0], [results[0][0]], self._read_ledger())
                state.history.latest = action
                self._fail(finding, table, responses.traceback(outcome))
        if all(call.name == "reconcile" for call in step.calls) and state.processor.attempts:
            self._fail(responses.sent_by_reconcile(state.processor.attempts[0]))

        judged = [
            (model, responses.mismatches(step.calls, outcomes, expected, self.waived)) for model, expected in results
        ]
        state.models = [model for model, mismatches in judged if not mismatches]
        if not state.models or (self.audits and step.calls[0].name in WRITES):
            self._audit(before[0], judged, responses.hint(step.calls, outcomes))
        if outcomes and step.calls[0].name in ("relay", "reconcile") and step.name != "race" and self.audits:
            bills = state.models[0].bills
            for request_id in backlogs.oldest_and_newest(list(bills)):
                key, account = bills[request_id].args[:2]
                self._check_status(key, account, self.rules, after=action)
        if isinstance(step, _FixedFault):  # otherwise, each fault would double the number of models
            state.models = [model for index, model in enumerate(state.models) if model not in state.models[:index]]
        state.history.add(action, before[0])

    def _audit(self, before: Model, judged: Sequence[tuple[Model, list[Finding]]], hint: str) -> None:
        """Keep the models that match the ledger. If none does, report the differences from the closest."""
        action = self.state.history.latest
        is_intermediate = action.step.name not in FAULTS and self.state.position < len(self.steps) - 1
        ledger = self._read_ledger(action.step if is_intermediate else None)
        self.state.history.latest = action  # reading the ledger calls `balance`, which replaces it
        reports = [(model, mismatches, audit(model, ledger, self.state.client_keys)) for model, mismatches in judged]
        self.state.models = [model for model, mismatches, findings in reports if not mismatches and not findings]
        if not self.state.models:
            distances = [(len(mismatches), len(findings)) for _model, mismatches, findings in reports]
            closest, mismatches, findings = reports[distances.index(min(distances))]
            losses = [finding for finding in findings if finding.cause in MONEY_LOSSES]
            cause, message = [*losses, *mismatches, *findings][0]
            if cause == "response" and findings:
                cause = "decision"  # The service acted on its wrong response, so more than the value is wrong.
            valid = [model for model, _mismatches in judged] if action.crashed else [closest]
            table = evidence.balances(self.state.history.before_fault or before, valid, ledger)
            self._fail(Finding(cause, f"{message} {hint}".rstrip()), table)

    def _read_ledger(self, step: Step | None = None) -> LedgerState:
        """Read the entries and the balances. With `step`, call `balance` only for the customers that it affects."""
        try:
            rows = self.run.query(ENTRIES)
        except QueryError as error:
            raise Violation("schema", responses.unreadable_entries(str(error))) from None
        except Failed as failure:
            self._fail(responses.stop_reason(failure))
        entries = []
        for row in rows:
            if (entry := responses.entry(row)) is None:
                self._fail(responses.invalid_entry(row))
            entries.append(entry)
        balances = {account: self._read_balance(account, entries, step) for account in self.state.accounts}
        return LedgerState(entries, balances)

    def _read_balance(self, account: str, entries: Sequence[Entry], step: Step | None) -> int:
        total = _total(entries, account)
        is_unaffected = step and account not in step.args and self.state.balances.get(account) == total
        if is_unaffected or (step and account in BANK_ACCOUNTS):
            return total
        call = Step("balance", (account,))
        value = self._call_or_fail(call)
        # An empty sum is NULL in SQL. That mistake costs `postings`, which asks for such a balance, and no other check.
        if value is None and all(entry.account != account for entry in entries):
            return 0
        if type(value) is not int:
            self._fail(responses.not_an_amount(call, value))
        self.state.balances[account] = value
        return int(value)

    def _check_status(self, key: str, account: str, rules: list[str], after: evidence.Action | None = None) -> None:
        if "status" in self.waived:
            return
        self.rules = rules
        self._attempt = self._attempt or Attempt(self.state.models, (), ())
        call = Step("payment_status", (key, account))
        value, request_id = self._call_or_fail(call), self.state.models[0]._id(key, account)
        models = [model for model in self.state.models if value in model.statuses(request_id)]
        if not models:
            if after is not None:
                self.state.history.add(after, self.state.models[0], in_full=True)
            self._fail(responses.wrong_value(call, value, self.state.models[0].statuses(request_id)[0]))
        self.state.models = models

    def _check_tampering(self, step: Step) -> None:
        self.rules = ["append_only"]
        (sql,) = step.args
        entries_before = sorted(self._read_ledger().entries)
        try:
            self.run.query(sql)
            outcome = ""
        except QueryError as error:
            outcome = str(error)
        except Failed as failure:
            self._fail(responses.stop_reason(failure))
        ledger = self._read_ledger()
        self.state.history.latest = evidence.Action(step, [Event(lane=0, kind="sql", text=sql, outcome=outcome)])
        if sorted(ledger.entries) != entries_before:
            message = _("PostgreSQL let this statement change the entries instead of refusing it: {sql}", sql=sql)
            model = self.state.models[0]
            self._fail(Finding("tampered", message), evidence.balances(model, [model], ledger))

    def _fail(self, finding: Finding, table: evidence.Table | None = None, traceback: str = "") -> NoReturn:
        view = None if finding.cause == "method" else self.state.history.view(table)
        rules = () if finding.cause == TOO_SLOW else self.rules
        message = f"{finding.message} {self._hint}" if self._hint and rules else finding.message
        raise Violation(finding.cause, message, rules=rules, view=view, traceback=traceback) from None
