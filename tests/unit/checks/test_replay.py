"""The sidebar's replays: a known wrong answer's failure is drawn from its own run, and the reference's isn't."""

import json
import re
import textwrap
from dataclasses import replace

import pytest

from autograder.calibration import harness, loading
from faultlab.checks import judging, replay
from faultlab.checks.exercises.consensus import replay as demos
from faultlab.checks.judging import registry
from faultlab.checks.judging.batches import Batch
from faultlab.checks.judging.results import sidebar, verdict_json
from faultlab.checks.judging.results.pictures import PROGRAMS, PROTOCOLS, SHOWCASES, UNDRAWN
from faultlab.checks.judging.specs import engine
from faultlab.widgets.replay import showcases
from faultlab.widgets.replay.traces import scenes_panel
from tests.answers import REPLAYED_BUGS, answers, tasks
from tests.sampling import sampled

pytestmark = pytest.mark.slow
TOPICS = (*PROGRAMS, *PROTOCOLS)
SAMPLE = REPLAYED_BUGS.items()
MUTANTS = [(topic, answer.name) for topic in TOPICS for answer in answers(topic) if answer.meant]


def answer_of(topic, name):
    return next(answer for answer in answers(topic) if answer.name == name)


def scope_of(topic, name="reference", code=None):
    answer = loading.Candidate("edited", code) if code else answer_of(topic, name)
    return harness.submission(answer)


def cell_of(check):
    return f'check("{check}", {", ".join(tasks()[check.partition(".")[0]].objects[check])})'


def marked_captions(panel):
    """The captions of the steps that the picture marks as wrong."""
    assert "error" not in panel.view, panel.view["error"]
    json.dumps(panel.view, allow_nan=False)
    steps = panel.view["guide"]
    if columns := panel.view.get("columns_shown"):
        return [step["text"] for step in steps if columns[step["column"]]["violation"]]
    return [step["text"] for step in steps if (step.get("says") or {}).get("text") == "It goes wrong here"]


@pytest.mark.parametrize(("topic", "name"), sampled(MUTANTS, lambda *case: case in SAMPLE, "{}-{}".format))
def test_a_failure_is_drawn_from_the_wrong_code_and_the_reference_passes_it(topic, name, record_property):
    task, mutant = tasks()[topic], answer_of(topic, name)
    check = judging.find(next(iter(task.objects)) if mutant.meant == loading.EVERY else mutant.meant)
    verdict = harness.Bench(task, mutant).judge(check, range(check.hidden), shorten=True)
    is_hang = (sidebar.crash_in(vars(verdict)) or {}).get("isHang")
    is_offered = verdict_json.of(json.loads(json.dumps(verdict.to_json())))["picture"] == "failure" and not is_hang
    record_property("picture", "offered" if is_offered else check.name)
    if not is_offered:
        assert (topic, name) not in SAMPLE
        return
    tone, _headline, (panel,) = replay.failure(verdict.snippet, scope_of(topic, name))
    # The message quotes what the wrong code did, so only a run of that code can produce it.
    rerun = replay.verdict_of(replay.parse_call(verdict.snippet), scope_of(topic, name))
    assert tone == "failed"
    cause = rerun.message.replace("`", "").partition(" Outcome: ")[0]
    assert without_numbers(marked_captions(panel)[-1]) == without_numbers(cause)
    assert replay.failure(verdict.snippet, scope_of(topic)) == ("passed", "Your code passes this test case now.", ())


def without_numbers(text):
    """Some wrong answers use the real clock or their own random numbers."""
    return re.sub(r"0x\w+|[\d.]+(e-\d+)?", "#", text)


def test_the_rows_hold_what_the_code_did_and_what_was_expected():
    (panel,) = replay.failure(cell_of("breaker.threshold"), scope_of("breaker", "one_too_early")).panels
    rows = [[column[side]["text"] for column in panel.view["columns_shown"]] for side in ("yours", "ours")]
    assert rows == [["closed"] * 4 + ["open"], ["closed"] * 5]
    (panel,) = replay.failure(cell_of("retry.deadline"), scope_of("retry", "adds_up_its_waits_only")).panels
    last = panel.view["columns_shown"][-1]
    assert (last["yours"]["text"], last["ours"]["text"]) == ("waits 1 s", "raises TimeoutError")


def test_an_expected_row_that_follows_an_earlier_mistake_is_explained():
    never_opens = answer_of("breaker", "reference").code + "\nCircuitBreaker._should_open = lambda *arguments: False"
    scope = scope_of("breaker", code=never_opens)
    assert "the Expected row continues from your state" in replay.failure(cell_of("breaker.answers"), scope).headline
    assert replay.failure(cell_of("breaker.threshold"), scope).headline == ""


@pytest.mark.parametrize(
    ("line", "headline"),
    [
        ("return self.missing", r"Your code raised AttributeError: .*missing.* at this line: `return self.missing`"),
        ("while True: pass", r"Your code never returned from this line: `while True: pass`"),
    ],
)
def test_an_error_or_a_hang_takes_one_line(line, headline, tmp_path):
    code = textwrap.dedent(f"""
        class PNCounter:
            def __init__(self, name): pass
            def value(self): return 0
            def increment(self, by=1):
                {line}
    """)
    (path := tmp_path / "answer.py").write_text(code)
    scope = {}
    exec(compile(code, str(path), "exec"), scope)
    assert re.fullmatch(headline, replay.failure(cell_of("pn_counter.local"), scope).headline)
    assert replay.failure(cell_of("pn_counter.local"), {}) == ("failed", "`PNCounter` is not defined.", [])


@pytest.mark.parametrize("check", SHOWCASES)
def test_a_showcase_runs_the_learners_class_and_sends_no_source(check):
    topic = check.partition(".")[0]
    scope, name = scope_of(topic), tasks()[topic].objects[check][0]
    instances = []

    class Counted(scope[name]):
        def __new__(cls, *args, **kwargs):
            instances.append(cls)
            return super().__new__(cls)

    tone, _headline, panels = replay.showcase(cell_of(check), scope | {name: Counted})
    assert tone == "passed" and panels and instances
    for panel in panels:
        assert not marked_captions(panel) and not panel.view.get("notice")
        assert not re.search(r"\bdef \w+\(|self\.\w+ =", json.dumps([panel.spec, panel.view]))


def test_a_line_that_shares_data_shows_no_value_that_the_code_never_returned():
    mutant, check = answer_of("pn_counter", "returns_its_own_totals"), judging.find("pn_counter.repeated")
    verdict = harness.Bench(tasks()["pn_counter"], mutant).judge(check, range(check.hidden), shorten=True)
    assert verdict.log[-1][1] == "✗ shares data with its caller"

    (panel,) = replay.failure(verdict.snippet, scope_of("pn_counter", mutant.name)).panels
    column = panel.view["columns_shown"][-1]
    assert (column["yours"]["text"], column["ours"]["text"]) == ("shares data", "copies it")
    assert "None" not in json.dumps(column)


def test_a_crdts_showcase_ends_with_its_replicas_agreeing_unless_the_code_is_wrong():
    def last_column(check, answer="reference"):
        (panel,) = replay.showcase(cell_of(check), scope_of(check.partition(".")[0], answer)).panels
        return panel.view["columns_shown"][-1]

    for check in showcases.PROGRAMS:
        column = last_column(check)
        (_first, one), (_second, other) = column["scene"]["replicas"]
        assert one == other and "The replicas now agree" in column["caption"]
    assert "agree" not in last_column("pn_counter.merge", "decrement_counts_up")["caption"]


@pytest.mark.parametrize("topic", TOPICS)
def test_a_test_cells_call_never_reaches_a_hidden_case(topic, monkeypatch):
    """That call is all that the sidebar sends on a hub."""
    task, reached = tasks()[topic], []
    drawn = (
        answer for answer in answers(topic) if answer.meant in task.objects and not answer.meant.startswith(UNDRAWN)
    )
    mutant = next(answer for answer in drawn if not answer._passes_examples)
    judging.names(topic)

    def record(*arguments):
        reached.append(arguments)
        return []

    class Recorded(Batch):
        cases = record

    for name, check in list(registry.CHECKS.items()):
        monkeypatch.setitem(registry.CHECKS, name, replace(check, generate=record, batches=[Recorded()]))
    monkeypatch.setattr(engine.Engine, "_generate", record)
    assert replay.failure(cell_of(mutant.meant), scope_of(topic, mutant.name)).tone == "failed"
    for check in SHOWCASES:
        if check in task.objects:
            replay.showcase(cell_of(check), scope_of(topic))
    assert reached == []
    replay.failure(cell_of(mutant.meant).replace(")", ", seed=0)"), scope_of(topic))
    assert reached  # with a seed, as in a solo learner's snippet, it does


def test_every_listed_check_exists():
    for prefix in (*SHOWCASES, *UNDRAWN):
        assert any(name.startswith(prefix) for name in tasks()[prefix.partition(".")[0]].objects)


def test_a_raft_demo_has_a_step_for_each_scene_and_marks_its_failure(monkeypatch):
    class ForgetsItsVote(demos.Correct):
        def on_start(self, ctx):
            super().on_start(ctx)
            self.voted_for = None

    shown = []
    monkeypatch.setattr(
        demos, "_show", lambda trace, title, scenes, _text: shown.append(scenes_panel(trace, title, scenes))
    )
    scenes = {"A wins": "timeout A; timeout B; talk A C", "C restarts": "crash C; restart C", "B asks C": "talk B C"}
    for node in (ForgetsItsVote, demos.Correct):
        demos.replay(node, "term", scenes)
    wrong, right = (panel.view["guide"] for panel in shown)
    assert [step["text"].split(".")[1].strip() for step in wrong] == list(scenes)
    assert wrong[-1]["says"]["text"] == "two leaders in one term"
    assert not any(step["says"] for step in right)
