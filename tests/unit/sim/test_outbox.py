"""The model in the reference's outbox example is proved at every bound, and no bound hides its liveness bugs."""

import re

import pytest

from faultlab.authoring.build import ROOT
from faultlab.sim import explore

PAGE = (ROOT / "docs" / "reference" / "outbox.md").read_text(encoding="utf-8")
MODEL = re.findall(r"^```python\n(.*?)^```", PAGE, re.DOTALL | re.MULTILINE)[0]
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
