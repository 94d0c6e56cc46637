"""The checks of the registers of the CAP exercise: what the gates do not ask. They hold whole classes to the checks;
here are edges that the contract leaves open, sentences, and what goes along with a verdict."""

import json
from functools import cache

import pytest

from autograder.calibration.loading import ANSWERS, mutants, tasks_of
from faultlab.checks import judging
from faultlab.checks.exercises.cap.cap_register import checks
from faultlab.checks.exercises.cap.cap_register.checks import Op, operations, read, write
from faultlab.checks.judging.subject import LocalChannel, Subject, named
from faultlab.i18n import use_language
from faultlab.models import cap_register as model
from faultlab.sim import Client, Constant, Network, Node, crash, partition, restart, simulate
from faultlab.sim.trace import Trace

NAMES = judging.names("cap_register")
RIGHT = {}
exec((ANSWERS / "3.1-cap/cap_register/talks_to_itself.py").read_text(), RIGHT)


class DoesNothing(Node):
    pass


class NotWritten(Node):
    def on_start(self, ctx):
        raise NotImplementedError


class Raises(Node):
    def on_start(self, ctx):
        raise KeyError("no such thing")


class RefusesAll(Node):
    def on_request(self, ctx, request, call):
        ctx.refuse(request)


class ForgetsAll(Node):
    """Answers everything with None."""

    def on_request(self, ctx, request, call):
        ctx.reply(request)


@pytest.fixture(autouse=True)
def in_english():
    use_language("en")
    yield
    use_language("en")


@cache
def _mutants():
    task = next(task for task in tasks_of("3.1-cap") if task.name == "cap_register")
    return {mutant.name: mutant.code for mutant in mutants(task)}


def known(mutant, name):
    names = {}
    exec(_mutants()[mutant], names)
    return names[name]


def object_of(name):
    return "CPRegister" if name.startswith("cap_register.cp_") else "APRegister"


def verdict_on(name, given=None, check=None, **options):
    classes = {object_of(name): given or RIGHT[object_of(name)]}
    subject = Subject(LocalChannel(classes), answer_timeout_s=5.0)
    return judging.judge(check or judging.find(name), subject, [named(object_of(name))], **options)


def with_schedule(name, schedule):
    found = judging.find(name)
    return judging.Check(name, found.title, found.run, [schedule])


# Every check


@pytest.mark.parametrize("name", NAMES)
@pytest.mark.parametrize("lazy", [DoesNothing, RefusesAll, ForgetsAll])
def test_who_keeps_nothing_fails_even_an_empty_schedule(name, lazy):
    verdict = verdict_on(name, lazy, with_schedule(name, []))
    assert (verdict.status, verdict.fraction) == (judging.WRONG, 0.0)


@pytest.mark.parametrize("name", NAMES)
def test_what_is_not_written_is_not_attempted(name):
    assert verdict_on(name, NotWritten).status == judging.NOT_ATTEMPTED


@pytest.mark.parametrize("name", NAMES)
def test_a_class_that_raises_is_wrong_and_the_error_is_shown(name):
    verdict = verdict_on(name, Raises, with_schedule(name, []))
    assert verdict.status == judging.WRONG and "KeyError in on_start: 'no such thing'" in verdict.message


class NeverRests(model.APRegister):
    """Sets a timer for at once, again and again: virtual time stands still."""

    def on_timer(self, ctx, timer):
        super().on_timer(ctx, timer)
        ctx.set_timer("again", 0.0)


def test_who_knows_what_no_message_has_told_it_keeps_something_outside_itself():
    known = {}

    class SharesOneDict(Node):
        def on_request(self, ctx, request, call):
            if call[0] == "write":
                known[call[1]] = call[2]
            ctx.reply(request, known.get(call[1]) if call[0] == "read" else None)

    for name in ("ap_at_once", "ap_spreads", "ap_heals"):
        known.clear()
        message = verdict_on(f"cap_register.{name}", SharesOneDict, shorten=False).message
        assert "No write of that value had reached this node" in message, name
        assert name != "ap_at_once" or "check for a global" in message


@pytest.mark.slow
def test_a_run_that_would_not_end_by_itself_is_ended_and_said_so():
    assert "reached its event limit" in verdict_on("cap_register.ap_heals", NeverRests).message


@pytest.mark.slow
def test_who_tells_the_others_every_30_ms_is_not_taken_for_one_that_never_rests():
    class Talkative(model.APRegister):
        def __init__(self):
            super().__init__(gossip_s=0.03)

    assert verdict_on("cap_register.ap_heals", Talkative).status == judging.RIGHT


# The chapter's register always writes back, which costs a round that the exercise doesn't allow.
@pytest.mark.parametrize("name", [name for name in NAMES if name != "cap_register.cp_cost"])
def test_the_registers_of_the_course_pass_an_empty_schedule(name):
    given = getattr(model, object_of(name))
    assert verdict_on(name, given, with_schedule(name, [])).status == judging.RIGHT


@pytest.mark.parametrize("name", NAMES)
def test_schedules_are_plain_data_that_the_seed_decides(name):
    found = judging.find(name)
    for seed in range(5):
        schedules = list(found.hidden_cases(seed))
        assert schedules == list(found.hidden_cases(seed)) == json.loads(json.dumps(schedules))
    assert found.hidden > 0


# The one register cannot have the promise of the other


@pytest.mark.parametrize("name", ["cp_refusal", "cp_reads", "cp_storm"])
def test_the_register_that_always_answers_is_not_linearizable(name):
    assert verdict_on(f"cap_register.{name}", model.APRegister).status == judging.WRONG


def test_the_linearizable_register_does_not_answer_at_once():
    verdict = verdict_on("cap_register.ap_at_once", model.CPRegister)
    assert verdict.status == judging.WRONG and "Expected an immediate reply" in verdict.message


def test_the_naive_register_fails_where_writes_meet():
    for name in ("ap_last_writer", "ap_heals", "ap_orders"):
        assert verdict_on(f"cap_register.{name}", model.NaiveRegister).status == judging.WRONG, name


# What a learner gets


class ReadsOnlyItself(model.CPRegister):
    def on_request(self, ctx, request, call):
        if call[0] == "read":
            ctx.reply(request, self.store.get(call[1], (None, None))[1])
        else:
            super().on_request(ctx, request, call)


def test_a_stale_read_is_traced_to_the_reply_without_a_quorum():
    verdict = verdict_on("cap_register.cp_reads", ReadsOnlyItself)
    assert verdict.message.startswith("A replied to ('read', 'x') before it had a quorum. It needed 2 of 3 nodes")
    assert verdict.message.endswith("with 'old', which isn't linearizable. Given the earlier responses, expected 0.")
    event = Trace.from_json(verdict.trace)[verdict.at]
    assert (event.kind, event.node) == ("reply", "A")


def test_the_model_checker_s_trace_gets_the_same_explanation():
    verdict = verdict_on("cap_register.cp_orders", known("answers_when_it_has_told", "CPRegister"))
    assert "had reached only 1 of 3 nodes" in verdict.message and Trace.from_json(verdict.trace).untimed


@pytest.mark.parametrize(
    ("mutant", "name", "starts_with"),
    [
        # The coordinator then waits forever in round 2, which used to be reported as the mistake.
        ("counts_messages", "cp_refusal", "B applied ('write', 'x', 'B1') before it had a quorum."),
        ("half_is_enough", "cp_refusal", "A replied to ('read', 'x') before it had a quorum. It needed 3 of 4"),
        ("refuses_what_it_has_begun", "cp_begun", "A called ctx.refuse when 'begun' was already stored on A."),
        ("keeps_what_comes_last", "cp_reads", "C replaced ((2, 'B'), 'new') with ((1, 'A'), 'old')"),
        ("store_is_not_on_disk", "cp_memory", "B had ((1, 'A'), 'x1') for 'x' before it crashed"),
        ("the_name_goes_first", "ap_last_writer", "B received ((2, 'A'), 'A1') for 'x' from A, but kept"),
    ],
)
def test_a_card_starts_with_the_first_bad_step(mutant, name, starts_with):
    name = f"cap_register.{name}"
    assert verdict_on(name, known(mutant, object_of(name)), shorten=False).message.startswith(starts_with)


def test_ap_orders_does_not_claim_that_a_value_is_never_read():
    assert verdict_on("cap_register.ap_orders", known("waits_for_the_timer", "APRegister"))


def test_mixed_up_keys_get_no_advice_about_globals():
    message = verdict_on("cap_register.cp_calls", known("one_value_for_all_keys", "CPRegister")).message
    assert message.endswith("That value was written to another key, 'y'.")


def test_the_form_of_a_reply_is_charged_only_in_cp_calls():
    echoes = known("a_write_is_echoed", "CPRegister")
    for name, passes in (("cp_calls", False), ("cp_retry", True), ("cp_orders", True)):
        name = f"cap_register.{name}"
        assert bool(verdict_on(name, echoes, with_schedule(name, []))) is passes


def test_waiting_for_the_partition_to_heal_is_not_a_rejection():
    class NeverRefuses(model.CPRegister):
        def __init__(self):
            super().__init__(patience_s=1e9)

    assert "a rejection was due by 3.2 s" in verdict_on("cap_register.cp_refusal", NeverRefuses).message


def test_a_value_that_comes_with_its_stamp_is_told_from_one_that_nobody_has_sent():
    class TellsTheStamp(model.APRegister):
        def on_request(self, ctx, request, call):
            if call[0] == "read":
                ctx.reply(request, ((1, "A"), "old"))
            else:
                super().on_request(ctx, request, call)

    assert "without its stamp." in verdict_on("cap_register.ap_at_once", TellsTheStamp).message


def test_the_form_of_an_answer_is_not_held_against_the_way_news_spreads():
    class EchoesWrites(model.APRegister):
        def on_request(self, ctx, request, call):
            if call[0] == "write":
                ctx.reply(request, call[2])
            super().on_request(ctx, request, call)

    for name, status in (("cap_register.ap_at_once", judging.WRONG), ("cap_register.ap_spreads", judging.RIGHT)):
        assert verdict_on(name, EchoesWrites, with_schedule(name, [])).status == status


def test_every_sentence_is_said_in_russian():
    use_language("ru")
    verdict = verdict_on("cap_register.cp_refusal", model.APRegister)
    assert "не собрав кворум" in verdict.message


@pytest.mark.parametrize("name", ["cap_register.ap_orders", "cap_register.cp_orders"])
def test_a_register_may_read_its_clock_in_the_model_checker(name):
    class ReadsTheClock(getattr(model, object_of(name))):
        def on_start(self, ctx):
            super().on_start(ctx)
            self.started_s = ctx.now_s

    assert verdict_on(name, ReadsTheClock, with_schedule(name, [])).status == judging.RIGHT


# What is asked of a trace

STEADY = Network(Constant(0.01))


def asked(register, asks, faults=(), names="ABC"):
    clients = [Client(f"c{i}", [call], to, at_s, timeout_s=9.0) for i, (at_s, to, call) in enumerate(asks)]
    return simulate(dict.fromkeys(names, register), 8.0, clients=clients, faults=faults, network=STEADY)


def test_a_call_to_a_node_that_is_down_is_none():
    trace = asked(model.APRegister, [read(1.0, "A"), read(1.0, "B")], [crash("A", 0.5), restart("A", 2.0)])
    assert [op.node for op in operations(trace)] == ["B"]


def test_of_each_call_it_is_known_when_and_how_it_came_back():
    trace = asked(model.CPRegister, [write(1.0, "A", 7), read(2.0, "B"), read(2.0, "C")], partition("A B | C", 1.5))
    found = operations(trace)
    assert [(op.kind, op.value) for op in found] == [("reply", None), ("reply", 7), ("refuse", "no majority")]
    assert [round(op.back_s - op.at_s, 3) for op in found] == [0.04, 0.04, 1.0]
    assert [op.text for op in found] == ["write x=7", "read x", "read x"]


def test_a_value_that_a_writer_knew_must_not_be_the_last():
    t = judging.Trial(Subject(LocalChannel({})), [], 1, False)
    trace = asked(model.APRegister, [read(1.0, "A")])
    ops = [
        Op("c1", "A", ("write", "x", "old"), 0.5, "reply"),
        Op("c2", "B", ("read", "x"), 1.0, "reply", "old"),
        Op("c3", "B", ("write", "x", "new"), 1.5, "reply"),
    ]
    checks._expect_later_wins(t, trace, ops, {"x": "new"})
    with pytest.raises(judging.Failed, match="B already had 'old'"):
        checks._expect_later_wins(t, trace, ops, {"x": "old"})
    checks._expect_later_wins(t, trace, [ops[0], ops[2]], {"x": "old"})  # concurrent: either may win


def test_false_is_not_zero():
    assert not checks.same(False, 0) and checks.same(0, 0) and not checks.same(None, "")


def test_a_partition_names_every_node_once():
    assert checks._sides("ABCDE", "BD") == [["B", "D"], ["A", "C", "E"]]
    assert checks._sides("AB", "AB") == [["A", "B"]]
