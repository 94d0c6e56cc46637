"""The model in the reference's outbox example is proved at every bound, and no bound hides its liveness bugs."""

import re

import pytest

from faultlab.authoring.build import ROOT
from faultlab.sim import eventually, explore
from faultlab.sim.failure_report import reports

PAGE = (ROOT / "docs" / "reference" / "outbox.md").read_text(encoding="utf-8")
EXAMPLES = re.findall(r"^```python\n(.*?)^```", PAGE, re.DOTALL | re.MULTILINE)
MODEL = EXAMPLES[0]
BUGS = {
    "marks the row first": (
        'ctx.send("broker", ("publish",))',
        'ctx.send("broker", ("publish",)); ctx.disk["outbox"] = ""',
    ),
    "polls only after its first start": ('"unsent"\n        ctx.set_timer', '"unsent"\n            ctx.set_timer'),
    "keeps its queue in memory": (
        "def on_start(self, ctx):\n        self.deliver(ctx)",
        "def on_start(self, ctx):\n        ctx.disk.clear()",
    ),
}


def search(code, **options):
    model = {}
    exec(code, model)
    faults = {"losses": 1, "crashes": 1, "restarts": "eventually"}
    return explore(model["nodes"], model["properties"], audit=False, **faults, **options)


@pytest.mark.parametrize("in_flight_max", [1, 2, 3])
def test_the_outbox_charges_exactly_once(in_flight_max):
    assert search(MODEL, in_flight_max=in_flight_max)


@pytest.mark.parametrize(
    "bound", [{"in_flight_max": 1}, {"in_flight_max": 2}, {"in_flight_max": 3}, {"timers": 3}], ids=str
)
@pytest.mark.parametrize(("right", "wrong"), BUGS.values(), ids=BUGS)
def test_a_liveness_bug_has_a_counterexample_that_needs_no_bound(right, wrong, bound):
    code = MODEL.replace(right, wrong)
    result = search(code, **bound)
    assert result.trace().violated == ["charged"]
    assert search(code, prefix=result.paths["charged"], depth_max=1).trace().violated == ["charged"]


def test_the_page_shows_the_states_that_pytest_prints():
    names = {}
    exec("\n".join(EXAMPLES[:4]), names)
    counterexample = reports([names["result"]])[0].split("\n\n")[1]
    assert f"```none\n{counterexample}\n```" in PAGE


def test_every_row_is_sent_even_if_the_service_never_writes_one():
    names = {}
    exec(MODEL.replace('ctx.disk["outbox"] = "unsent"', 'ctx.disk["outbox"] = None'), names)
    assert explore(names["nodes"], [eventually("sent", lambda s: s["orders"].disk["outbox"] != "unsent")], audit=False)
    assert explore(names["nodes"], names["properties"], audit=False).trace().violated == ["charged"]
