"""The demos of exercise 3.5 fail as its text says, and each step can be finished before the next one."""

import re

import pytest

from faultlab.authoring import build
from faultlab.authoring.markdown import ASSIGNMENTS
from faultlab.checks import demo
from faultlab.checks.judging.test_cells import parse_test
from faultlab.models import raft_story
from tests.notebooks.predictions import prediction_for

CELLS = build.in_language(build.read_source(build.ROOT / ASSIGNMENTS / "3.5-consensus.md"), "en").cells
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
        ("NaiveDisk", r"C follower term=0 voted_for=A .* A leader term=1 voted_for=A ← two .* B leader term=1"),
        ("NaiveMerge", r"A → ann: OK A → bob: OK .* B leader log=\[ann@1\] ← an ack"),
        ("NaiveVoter", r"B candidate term=3 .* A candidate term=4 .* ← still no leader"),
        ("NaiveCommit", r"term 1 is over .* C lacks A's entry 1.* A → ann: OK .* C follower term=4 log=\[bob@2\]"),
        ("NaiveLock", r"holder=ann store → ann: acquired=False store → bob: acquired=False"),
        ("NaiveRead", r"★ east .*wanted west.* ★ east is chosen -+ .* ★ east .* ★ west is chosen ← two"),
        ("FastReads(", r"reader: x=bob A leader"),
        ("NaiveAccept", r"★ west .* ★ east"),
        ("pick=mode", r"^[^★]*★ west .* ★ east"),
    ],
)
def test_each_demo_shows_its_failure_without_any_answers(marker, pattern, capsys):
    (source,) = (cell.source for cell in CELLS if marker in cell.source)
    exec(source, {"__name__": "__main__"})
    assert re.search(pattern, " ".join(capsys.readouterr().out.replace("│", "").split()))


def test_the_reference_survives_the_incidents(capsys):
    names = {"__name__": "__main__"}
    for cell in CELLS:
        if cell.id in ANSWERS["Task 1"] + ANSWERS["Task 3"]:
            exec(cell.source, names)

    def output(marker, *edit):
        (source,) = (cell.source for cell in CELLS if marker in cell.source)
        exec(source.replace(*edit) if edit else source, names)
        return " ".join(capsys.readouterr().out.replace("│", "").split())

    lost = output('practice="writes"')
    assert "ann: OK" not in lost and lost.endswith("log=[bob@2] ✗ Goal: `ann` and `cid` both get an OK.")
    rescued = output('practice="writes"', "talk A C; silence", "talk A C; ask cid A; talk A C; silence")
    assert re.search("ann: OK A → cid: OK .* C denies B its vote for term 4.* ✓ Goal", rescued)
    assert output("FastReads(").endswith("✗ Goal: the reader gets a stale value.")
    deposed = "ask bob A; talk A B C", "timeout B; talk B C; ask bob B; talk B C"
    stale = output("FastReads(", *deposed)
    assert re.search("x=ann ← stale read .* ✓ Goal", stale)
    prediction_for("3.5-consensus", 'practice="reads"').check(stale)
    assert "x=" not in output('replay(Raft, "term log", scenes)')
    slow, halved, too_short = map(int, re.findall(r"(\d+)%", output("Timeouts of")))
    assert halved < slow < too_short
    assert re.findall(r"★ (\w+)", output("    Acceptor,")) == ["west", "west"]


@pytest.mark.parametrize(
    ("step", "check", "bug", "blamed"),
    [
        (1, "candidate", ("self.term, self.voted_for = term, None", "self.term = term"), "Step-down"),
        (4, "log_matching", ("index > len(self.log) or self.term_at(index) != entry[0]", "True"), "Log repair"),
        (5, "up_to_date", ("eligible = (", "eligible = last_log_index >= len(self.log) and ("), "Log comparison"),
        (6, "figure_8", ("self.term_at(index) == self.term and ", ""), "Commit"),
    ],
)
def test_a_step_blames_the_bug_in_its_demo_and_not_a_later_placeholder(step, check, bug, blamed, monkeypatch):
    (card,) = cards_of("Task 1", step, [f"raft.{check}"], monkeypatch, bug)
    assert card.status == "wrong" and card.message.startswith(blamed)


@pytest.mark.parametrize("message", ['("accept", self.value)', '("accept", self.round)', '("accept", None, 1, 2)'])
def test_a_malformed_message_is_blamed_on_its_sender(message, monkeypatch):
    bug = '("accept", self.ballot, self.value)', message
    cards = cards_of("Optional", 2, ["paxos.budget", "paxos.orders", "paxos.storm"], monkeypatch, bug)
    assert [card.status for card in cards] == ["wrong"] * 3
    assert all("message format" in card.message for card in cards)


def test_the_failover_steps_start_from_the_simulated_state():
    trace, due_s = raft_story.story(), {}
    for at, timers in sorted(trace.timers.items()):
        if trace[at].at_s <= 16 and "election" in timers:
            due_s[trace[at].node] = timers["election"]
    rows = "\n".join(f"| {name} | {raft_story.after(16)[name]['term']} | {due_s[name]:.0f} |" for name in "ADE")
    assert any(rows in cell.source for cell in CELLS)
    assert raft_story.leaders(25) > raft_story.leaders(24)
    assert all(event.at_s < 25 for event in trace.of("timer") if event.detail == "election")


def cards_of(task, solved_through, checks, monkeypatch, bug=("", "")):
    def fill(gap):
        return gap[0] if int(gap[2]) <= solved_through else gap[1] + (gap[3] and f"{gap[3]}raise NotImplementedError()")

    cards, names = [], {"__name__": "__main__"}
    monkeypatch.setattr("IPython.display.display", cards.append)
    for cell in CELLS:
        if cell.id in ANSWERS[task]:
            exec(GAP.sub(fill, cell.source).replace(*bug), names)
        elif cell.id == "paxos-acceptor":
            exec(cell.source, names)
        elif cell.source.startswith("check("):
            name, objects = parse_test(cell.source)
            if name in checks:
                demo(name, *(names[one] for one in objects))
    return cards


@pytest.mark.slow
@pytest.mark.parametrize(
    ("task", "step"),
    [(task, n) for task, last in [("Task 1", 7), ("Task 3", 2), ("Optional", 2)] for n in range(1, last + 1)],
)
def test_a_steps_checks_pass_once_it_is_solved_and_not_before(task, step, monkeypatch):
    text = "\n".join(cell.source for cell in CELLS if cell.cell_type == "markdown")
    own = text.split(f"\n## {task}")[1].split("\n### ")[step]
    checks = re.findall(r"`((?:raft|paxos)\.\w+)`", own)
    assert {card.status for card in cards_of(task, step, checks, monkeypatch)} == {"right"}
    # Step 1 of the proposer already keeps to the message budget, which only a retry can exceed.
    new = set(checks) - {"paxos.budget"}
    assert "right" not in {card.status for card in cards_of(task, step - 1, new, monkeypatch)}
