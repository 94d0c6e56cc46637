"""The demos of exercise 3.5 fail as its text says, and each step can be finished before the next one."""

import re

import pytest

from faultlab.authoring import build
from faultlab.checks import demo
from faultlab.checks.judging.cell import parse_test

CELLS = build.in_language(build.read_source(build.ROOT / build.ASSIGNMENTS / "3.5-consensus.md"), "en").cells
GAP = re.compile(r"(# Step (\d):.*?\n)( *)### BEGIN SOLUTION.*?END SOLUTION", re.DOTALL)
ANSWERS = {
    "Task 1": ["raft-1", "raft-2", "raft-3"],
    "Task 3": ["paxos-acceptor"],
    "Optional": ["paxos-proposer"],
}


@pytest.mark.parametrize(
    ("marker", "pattern"),
    [
        ("NaiveTerms", r"C follower term=2 voted_for=A .* B follower term=3 voted_for=B C candidate"),
        ("NaiveVotes", r"A leader term=2 .* C leader term=2"),
        ("NaiveDisk", r"C follower term=0 voted_for=A .* A leader term=1 voted_for=A B leader term=1"),
        ("NaiveMerge", r"A → ann: OK A → bob: OK .* B leader log=\[ann@1\]"),
        ("NaiveVoter", r"B candidate term=3 .* A candidate term=4"),
        ("NaiveCommit", r"A → ann: OK .* C follower term=4 log=\[bob@2\]"),
        ("holder = None", r"ann: acquired=False, holder='ann' bob: acquired=False"),
        ("cleared =", r"east: 2/3 .* west: 2/3"),
        ("last_accepted =", r"last_accepted=\(1, 'east'\)$"),
        ("popular =", r"'west'\): 3/5 accept\(3, 'east'\)"),
    ],
)
def test_each_demo_shows_its_failure_without_any_answers(marker, pattern, capsys):
    (source,) = (cell.source for cell in CELLS if marker in cell.source)
    exec(source, {"__name__": "__main__"})
    assert re.search(pattern, " ".join(capsys.readouterr().out.split()))


def verdicts(task, solved_through, checks, monkeypatch):
    def fill(gap):
        return gap[0] if int(gap[2]) <= solved_through else gap[1] + (gap[3] and f"{gap[3]}raise NotImplementedError()")

    cards, names = [], {"__name__": "__main__"}
    monkeypatch.setattr("IPython.display.display", cards.append)
    for cell in CELLS:
        if cell.id in ANSWERS[task]:
            exec(GAP.sub(fill, cell.source), names)
        elif cell.id == "paxos-acceptor":
            exec(cell.source, names)
        elif cell.source.startswith("check("):
            name, objects = parse_test(cell.source)
            if name in checks:
                demo(name, *(names[one] for one in objects))
    return {card.status for card in cards}


@pytest.mark.slow
@pytest.mark.parametrize(
    ("task", "step"),
    [(task, n) for task, last in [("Task 1", 7), ("Task 3", 2), ("Optional", 2)] for n in range(1, last + 1)],
)
def test_a_steps_checks_pass_once_it_is_solved_and_not_before(task, step, monkeypatch):
    text = "\n".join(cell.source for cell in CELLS if cell.cell_type == "markdown")
    own = text.split(f"\n## {task}")[1].split("\n### ")[step]
    checks = re.findall(r"`((?:raft|paxos)\.\w+)`", own)
    assert verdicts(task, step, checks, monkeypatch) == {"right"}
    assert "right" not in verdicts(task, step - 1, checks, monkeypatch)
