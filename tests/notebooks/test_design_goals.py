"""A design step's goal is backed by checks, for a learner who writes the plan without opening the workbench.

With no verdict from the workbench, the extension (`steps.js`) goes by the step's checks, or by the next step's if it
has none. So no plan may pass every check up to those and still miss the goal.
"""

import re

import pytest

from autograder.calibration.harness import Bench, submission
from autograder.calibration.loading import Candidate
from autograder.calibration.steps import sections_of
from faultlab.authoring.build import ROOT
from faultlab.checks import judging
from faultlab.checks.designs import MODULES, design_of
from tests.answers import answers, tasks
from tests.sampling import sampled

DESIGN_CALL = re.compile(r'^design_panel\("(\w+)", "(\w+)"\)', re.MULTILINE)


def design_steps():
    """Yield each design step's plan, its scenario, and the checks up to the ones that grade it."""
    for assignment in sorted({task.assignment for task in tasks().values()}):
        for section in sections_of(assignment, ROOT):
            owners = {name: section.owner(name, position) for name, position in section.checks()}
            for number, cells in enumerate(section.parts[1:], 1):
                call = DESIGN_CALL.search("\n".join(cell.source for cell in cells))
                if call:
                    scored_in = min(owner for owner in owners.values() if owner >= number)
                    checks = sorted((name for name in owners if owners[name] <= scored_in), key=owners.get)
                    yield call[1], call[2], checks


def unmet_requirements(variable, plan, scenario):
    view = design_of(variable).view(plan, scenario)
    budget = [view.budget] if view.budget and not view.defers_budget else []
    return [requirement.label for requirement in [*view.requirements, *budget] if not requirement.is_met]


def test_every_plan_has_a_design_step():
    assert {variable for variable, _scenario, _checks in design_steps()} == set(MODULES)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("variable", "scenario", "checks"),
    sampled(design_steps(), lambda variable, *_: variable in ("BACKUP_PLAN", "BULKHEAD"), "{}-{}".format),
)
def test_a_plan_that_passes_a_steps_checks_meets_its_goal(variable, scenario, checks):
    (task,) = (task for task in tasks().values() if checks[-1] in task.objects)
    checks = [name for name in checks if name in task.objects]
    missed = {}
    for answer in [Candidate("reference", task.reference), *answers(task.name)]:
        try:
            unmet = unmet_requirements(variable, submission(answer).get(variable), scenario)
        except ValueError:  # an invalid plan, which fails every check
            assert answer.name != "reference"
            continue
        if unmet and all(Bench(task, answer).judge(judging.find(name), seeds=[]) for name in checks):
            missed[answer.name] = unmet
    assert missed == {}
