"""Use the course while retired code can't be imported. Standard input has the imports of the notebooks and docs."""

import importlib
import os
import sys
import traceback
from pathlib import Path

RETIRED = ("faultlab.legacy", "faultlab.sim.legacy", "autograder.legacy")
# Test data, the sandbox's stand-in package, and files that only traitlets or `python -m` can run.
NOT_MODULES = {"answers", "stub", "material", "nbgrader_config", "config", "__main__"}


class Blocker:
    def find_spec(self, name, path=None, target=None):
        if name in RETIRED:
            # An exception could be caught by the code under test.
            traceback.print_stack(file=sys.__stderr__)
            print(f"{name} was imported", file=sys.__stderr__, flush=True)
            os._exit(1)


def import_every_module():
    for package in ("faultlab", "autograder"):
        folder = Path(importlib.import_module(package).__path__[0])
        for path in sorted(folder.rglob("*.py")):
            parts = path.relative_to(folder.parent).with_suffix("").parts
            if not {"legacy", *NOT_MODULES} & set(parts):
                importlib.import_module(".".join(parts).removesuffix(".__init__"))


def find_every_check():
    from faultlab.checks.exercises import TOPICS
    from faultlab.checks.judging import custom, find, names

    for topic in TOPICS:
        assert [find(name) for name in names(topic)], topic
    assert not custom.is_built_in("instructors_topic.rule")


def passes(name, answer):
    from faultlab.checks import check
    from faultlab.checks.judging import CheckFailed

    try:
        check(name, answer)
    except CheckFailed:
        return False
    return True


def run_checks():
    from faultlab.models import raft_story
    from faultlab.models.breaker import CircuitBreaker

    class NeverOpens(CircuitBreaker):
        def call(self, operation):
            return operation()

    assert passes("breaker.threshold", CircuitBreaker)
    assert not passes("breaker.threshold", NeverOpens)
    assert passes("raft_scenario.terms", raft_story.answers())
    assert not passes("raft_scenario.terms", {"terms": 99})
    assert not passes("raft_scenario.terms", {"terms": None})


def run_commands():
    from autograder.cli import main

    os.environ["FAULTLAB_ROOT"] = os.getcwd()
    main(["fetch", "3.2-resilience"], standalone_mode=False)
    assert list(Path("work").rglob("*.ipynb"))


if __name__ == "__main__":
    sys.meta_path.insert(0, Blocker())
    find_every_check()
    run_checks()
    run_commands()
    exec(sys.stdin.read(), {})
    import_every_module()
