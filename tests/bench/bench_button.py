"""The time from clicking Check and grade to its results, in Chromium, after each of the edits in `edits.py`.

make bench BENCH=button            every exercise, which takes about an hour
make bench BENCH="button 3.2 3.6"  those whose names contain one of these

The peer is stock nbgrader's route from the solved notebook to its feedback page: submit, collect, autograde, and
generate, release, and fetch the feedback. It runs in one warm process, as in Formgrader, and its six clicks take no
time. It has no sandbox, and runs only the example cases.
"""

from __future__ import annotations

import shutil
import sys
import time
from collections.abc import Iterable
from contextlib import closing
from dataclasses import replace
from statistics import median
from typing import NamedTuple

import browser_fixtures
import goals
import psutil
import pytest
import stock_nbgrader
from edits import Edit, Exercise
from judge_solution import SETTINGS

from autograder.judge.ahead import EarlyJudge
from autograder.judge.job import Job
from autograder.workflow.check import cells_of
from faultlab.authoring.build import ROOT
from faultlab.checks.judging import warm_up

EXERCISES = sorted(path.stem for path in (ROOT / "solutions").glob("*.md"))
CHOSEN = [name for name in EXERCISES if any(part in name for part in sys.argv[1:] or [""])]
WRITE = """async ({ answers, heading }) => {
  const notebook = jupyterapp.shell.currentWidget.content;
  for (const { id, sharedModel } of notebook.model.cells) {
    if (id in answers && answers[id] !== sharedModel.getSource()) sharedModel.setSource(answers[id]);
  }
  notebook.activeCellIndex = notebook.widgets.findIndex(({ model }) => model.id === heading);
  await new Promise((resolve) => setTimeout(resolve, 300));
  notebook.node.querySelector(".fx-editor .cm-content")?.focus();
}"""
CLICK = """() => new Promise((resolve) => {
  const button = document.querySelector(".fx-toolbar button"), start = performance.now(), times = [];
  const current = document.querySelector(".fx-tasks > li:has(> details[open])");
  const observer = new MutationObserver(() => {
    const early = current.querySelector(".fx-early"), isTaskDone = current.dataset.state !== "checking";
    const isAllDone = !document.querySelector('.fx-tasks > li[data-state="checking"]');
    const isStepDone = isTaskDone || (early && early.dataset.wholeStep !== "false");
    [isTaskDone || early, isStepDone, isAllDone, button.ariaDisabled !== "true"].forEach((isShown, index) => {
      if (isShown) times[index] ??= (performance.now() - start) / 1000;
    });
    if (times[3]) resolve(times, observer.disconnect());
  });
  button.click();
  observer.observe(document.querySelector(".fx-results"), { subtree: true, attributes: true, childList: true });
})"""


class Waits(NamedTuple):
    first_verdict: float
    step: float
    everything: float
    recorded: float


def wait_for_idle() -> None:
    deadline = time.monotonic() + 90
    while psutil.cpu_percent(interval=0.7) > 20:
        assert time.monotonic() < deadline, "The CPU never went idle. Either the page or another program is busy."


def click_after(edit: Edit, page) -> Waits:
    page.evaluate(WRITE, edit._asdict())
    wait_for_idle()  # a learner takes minutes to write an answer, so the course has started by the first click
    waits = Waits(*page.evaluate(CLICK))
    print(*(f"{seconds:6.2f}" for seconds in waits), "", edit.title, flush=True)
    return waits


def seconds_of_checks(exercise: Exercise, edit: Edit) -> float:
    """How long the checks from the edited cell down take on one judge."""
    code = [cell for cell in exercise.source.cells if cell.cell_type == "code"]
    cells = [
        replace(judged, source=edit.answers.get(cell.id, cell.source))
        for cell, judged in zip(code, cells_of(exercise.source), strict=True)
    ]
    below = range([cell.id for cell in code].index(edit.cell), len(cells))
    wait_for_idle()
    with closing(EarlyJudge(Job(cells, {}, "en", "", SETTINGS))) as judge:
        return sum(judge.judge(position).seconds for position in below if cells[position].grade_id)


def require_proportional(what: str, exercise: Exercise, edits: Iterable[Edit], page) -> list[Waits]:
    # Each click is paired with its baseline, because a virtual machine's speed drifts.
    pairs = [(click_after(edit, page), seconds_of_checks(exercise, edit)) for edit in edits]
    print("The checks from each edit down take", *(f"{seconds:.2f}" for _waits, seconds in pairs), "s.")
    worst = max((waits.everything - 0.5) / seconds for waits, seconds in pairs)
    goals.at_most(f"{exercise.name}, {what}, slowest wait for all results, less 0.5 s, over those checks", worst, 1.2)
    return [waits for waits, _seconds in pairs]


@pytest.mark.parametrize("name", CHOSEN)
def test_the_button(name, learner, running_lab, token, tmp_path_factory) -> None:
    root, exercise = tmp_path_factory.mktemp("course"), Exercise(name)
    for folder in ("course/en", "exercises"):
        shutil.copytree(ROOT / folder, root / folder)
    shutil.copytree(ROOT / "exercises/en" / name, root / "work" / name)
    warm_up.run_setups(cell.source for cell in cells_of(exercise.source) if cell.grade_id)
    with running_lab([sys.executable, "-m", "autograder.cli", "lab"], root, tmp_path_factory.mktemp("home")) as lab:
        with learner.new_page() as page:
            page.goto(f"{lab.url}/lab/tree/work/{name}/{name}.ipynb?token={token}")
            page.locator(".fx-tasks > li").first.wait_for(state="attached")
            print(f"\n{name}: seconds to the first verdict, the whole step, all results, and the recorded grade")
            in_order = [click_after(edit, page) for edit in exercise.in_order()]
            stock = stock_nbgrader.seconds_to_feedback(tmp_path_factory.mktemp("stock"), name, exercise)
            require_proportional("correct", exercise, exercise.touch_ups(), page)
            wrong = require_proportional("wrong", exercise, exercise.mistakes(), page)
    peer_s = median(stock)
    print(f"Stock nbgrader takes {peer_s:.1f} s ({min(stock):.1f} to {max(stock):.1f} s).")
    for what, waits in (("in order", in_order), ("wrong", wrong)):
        typical = Waits(*map(median, zip(*waits, strict=True)))
        print(f"Medians, {what}:", *(f"{seconds:.2f}" for seconds in typical))
        goals.at_least(f"{name}, {what}, first verdict's speedup over stock", peer_s / typical.first_verdict, 10)
    if name.startswith("3.2"):
        goals.at_least("3.2, speedup of all results", peer_s / median(wait.everything for wait in in_order), 10)
        goals.at_least("3.2, speedup of the recorded grade", peer_s / median(wait.recorded for wait in in_order), 2)
        goals.at_least("3.2, speedup of the slowest whole step", peer_s / max(wait.step for wait in in_order), 10)


@pytest.mark.parametrize("name", [name for name in CHOSEN if name.startswith(("3.2", "3.6"))])
def test_the_site(name, learner, site) -> None:
    """The site has no peer, so its times are only reported."""
    exercise = Exercise(name)
    with learner.new_page() as page:
        page.goto(f"{site}/notebooks/index.html?path=exercises/en/{name}/{name}.ipynb")
        page.locator(".fx-tasks > li").first.wait_for(state="attached")
        print(f"\n{name}, on the site")
        for edit in (*exercise.touch_ups(), *exercise.mistakes()):
            click_after(edit, page)


if __name__ == "__main__":
    browser_fixtures.run_tests_of_main()
    sys.exit(goals.exit_status())
