"""Each example in exercise 3.7 shows the failure that its text describes, and each step can be finished alone."""

from functools import cache

import pytest

from autograder.calibration.loading import alternatives, substitute
from faultlab.authoring import build
from faultlab.authoring.markdown import ASSIGNMENTS
from faultlab.checks import judging
from faultlab.checks.judging.subject import LocalChannel, Subject, named
from tests.answers import tasks


@cache
def cells():
    path = build.ROOT / ASSIGNMENTS / "3.7-controller-responder.md"
    return build.in_language(build.read_source(path), "en").cells


def example(title):
    return next(cells()[i + 1].source for i, cell in enumerate(cells()) if title in cell.source.partition("\n")[0])


@pytest.fixture
def run(capsys):
    names = {"__name__": "__main__"}

    def output(*sources):
        exec("\n".join(sources), names)
        return " ".join(capsys.readouterr().out.split())

    output(*map(example, ["own writes", "A slow", "Copy the log", "When to say", "Replace it"]))  # shared helpers
    return output


OUTPUTS = {
    "Copy the log": "C.log = ['$500', '$900'] ✗",
    "A network blip": "✗ A → C: '$500' never arrives",
    "A restart": "saved '$500' at 1",
    "When to say": "B → A: 'ok' 2.53 s B → A: 'ok' 2.53 s ✗ A → Ann: saved '$500'",
    "Watch the primary": "after 300 checks",
    "Replace it": "4.02 s A.log = ['draft'] ✗",
    "A late response": "B.log = ['draft 1', 'draft 2'] ✗",
    "The controller restarts": "('leading', 1) 7.00 s A.log = ['signed'] 8.00 s ✗ Ann's write times out",
    "Read your own writes": "404 ✗ went backward 4 s B shows 67% 5 s C shows 33% ✗",
    "A slow worker": "C 200 0 597 s",
    "A broken worker": "C 90 90 ",
    "two choices": "3.0 s Compare 2: mean wait 1.7 s Compare 20: mean wait 6.4 s",
}
# Each task's steps, last to first: the step's checks, and the edits that take its work out of the reference.
STEPS = {
    "balancer": [("failures", {"if not ok:": "if False:"}), ("fewest turns", {})],
    "quorum_log": [
        (
            "majority",
            {
                "self.waiting[len(self.log)] = request": "ctx.reply(request, len(self.log))",
                'ctx.send(sender, ("stored", len(self.log)))': "pass",
            },
        ),
        ("remembers", {'ctx.disk.get("log", [])': ""}),
        ("catches_up", {'ctx.set_timer("again", 0.2)': "pass"}),
        ("copies", {}),
    ],
    "takeover": [
        ("restarts", {'ctx.disk.get("epoch", 1)': "1", 'ctx.disk.get("primary", "A")': '"A"'}),
        ("late", {"message[1] != self.epoch": "False", "elif self.primary is None": "else"}),
        ("replaces most_advanced", {"ctx.disk.update(epoch=self.epoch, primary=None)": "raise NotImplementedError"}),
        ("watches", {}),
    ],
}


@pytest.mark.parametrize("title", OUTPUTS)
def test_an_example_shows_its_failure_without_any_answer(title, run):
    assert OUTPUTS[title] in run(example(title))


@pytest.mark.parametrize("topic", STEPS)
def test_a_step_turns_its_checks_green_without_the_later_steps(topic):
    def verdicts(code, rules):
        names = {"__name__": "__main__"}
        exec(code, names)
        for name in (f"{topic}.{rule}" for rule in rules.split()):
            objects = [*map(named, tasks()[topic].objects[name])]
            yield judging.judge(judging.find(name), Subject(LocalChannel(names)), objects, shorten=False)

    code = tasks()[topic].reference
    for rules, undo in STEPS[topic]:
        for verdict in verdicts(code, rules):
            assert verdict, verdict.to_text()
        if undo:
            code = substitute(code, undo.items(), rules)
            assert not any(verdicts(code, rules)), rules


def test_a_second_seal_keeps_the_old_primary_from_acknowledging(run):
    assert "saved 'signed'" in run(example("Replace it"))
    output = run(example("Replace it").replace("by_hand({", 'by_hand({2.5: ("C", ("seal", 2)), '))
    assert "C → A: ('refused', 2)" in output and "saved 'signed'" not in output


def test_the_finished_session_and_balancer_fix_their_examples(run):
    output = run(tasks()["session"].reference, example("Give Ann your"))
    assert output.count("primary") == 1 and "✗" not in output
    output = run(tasks()["balancer"].reference, example("Run both loads"))
    assert output.count(" 0 s") == 6 and "C 10 10 " in output


def test_the_finished_log_acknowledges_only_after_the_partition_heals(run):
    output = run(tasks()["quorum_log"].reference, example("the same partition"))
    assert [part.count("saved") for part in output.split("all links are back")] == [0, 2]


def test_the_contract_is_translated_with_every_correct_controller(run):
    run(*(tasks()[topic].reference for topic in ("session", "balancer", "hunt")))
    task = tasks()["takeover"]
    for code in [task.reference, *(answer.code for answer in alternatives(task))]:
        output = run(code, example("end to end"))
        assert "positions {'A': (1, 1)," in output
        assert (output.count("rejects"), output.count("translates")) == (1, 4)
        assert output.endswith("Ann gets: BOB PAYS $500.")
        output = run(example("Let your controller"))
        assert "saved 'paid'" in output and "✗" not in output
