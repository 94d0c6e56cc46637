"""Every public name, parameter, and flag of every release still works. See docs/compatibility.md."""

import dataclasses
import re
from pathlib import Path
from types import ModuleType

import click
import pytest
from traitlets import Float
from traitlets.config import Configurable

from autograder import cli, pipeline
from faultlab import build
from faultlab.checks import check
from faultlab.checks.judging import backup_plans, registry, schema
from faultlab.models import retry, timeouts
from faultlab.widgets.breaker import BreakerPanel
from tests import api_reference
from tests.compatibility import api
from tests.compatibility.releases import saved

RELEASES = [path.parent for path in saved("api.txt")]
each_release = pytest.mark.parametrize("release", RELEASES, ids=lambda release: release.name)
# The only recorded entries that may fail, each with its reason.
EXCEPTIONS = {
    ("module", "autograder.worker", "Cells(out, err)"): (
        "Still works, as test_old_calls.py shows. The worker runs in the sandbox without faultlab._compat, so it "
        "shifts the arguments itself, and its signature doesn't show that."
    ),
}


def recorded(release: Path) -> list[api.Entry]:
    return api.loads((release / "api.txt").read_text("utf-8"))


def problems(release: Path, entries: list[api.Entry]) -> dict[api.Entry, str]:
    return {entry: found for entry in entries if (found := api.problem(entry, release))}


@pytest.mark.slow
@pytest.mark.essential
@pytest.mark.parametrize("kind", [*api.KINDS, "plan"])
@each_release
def test_everything_that_a_release_offered_still_works(release, kind):
    entries = [entry for entry in recorded(release) if entry.kind == kind]
    found = problems(release, entries)
    broken = [f"[{kind} {e.subject}] {e.text}: {why}" for e, why in found.items() if e not in EXCEPTIONS]
    assert not broken, "\n" + "\n".join(broken)
    assert [entry for entry in entries if entry in EXCEPTIONS and entry not in found] == [], "remove these exceptions"


def test_every_kind_of_entry_is_recorded():
    kinds = {entry.kind for release in RELEASES for entry in recorded(release)}
    assert kinds == {*api.KINDS, "plan"}


@pytest.mark.slow
@pytest.mark.essential
@each_release
def test_the_reference_prediction_passes_the_checks_of_its_release(release):
    """PREDICTION has no parser to probe, so its keys are tested by running the checks that read them."""
    cells = [cell for cell in api.plans.code_cells(release) if re.fullmatch(r'check\("[\w.]+", PREDICTION\)', cell)]
    assert len(cells) == 8
    for cell in cells:
        exec(cell, {"check": check, **api.plans.reference_plans(release)})


def test_no_record_holds_a_name_that_a_module_only_imports():
    imports = {"annotations", "Any", "Callable", "dataclass", "old_attributes"}
    found = set()
    for release in RELEASES:
        for kind, module, text in recorded(release):
            if kind == "module" and re.match(r"(__all__\.)?(\w+)", text)[2] in imports:
                found.add((module, text))
    assert found == {("faultlab.legacy.moved", "old_attributes(owner, *modules)")}


def test_the_recorder_ignores_an_all_that_a_module_invents(tmp_path):
    """In 9a5f952, `old_attributes` answered `__all__` with every global of the module."""
    path = tmp_path / "split.py"
    path.write_text("from typing import Any\nLIMIT = 3\ndef __getattr__(name): return ['Any', 'LIMIT']\n", "utf-8")
    module = ModuleType("split")
    exec(path.read_text("utf-8"), vars(module))
    assert module.__all__ == ["Any", "LIMIT"]
    assert list(api.modules.module_lines(module, path)) == ["LIMIT"]


def test_recording_the_current_code_would_promise_only_what_the_reference_lists():
    documented = api_reference.documented()
    entries = [api.Entry("module", *entry) for entry in api.modules.declared_entries(documented)]
    assert sorted(api.loads(api.dumps(entries))) == sorted(entries)
    assert problems(RELEASES[-1], entries) == {}
    names = {(module, re.match(r"(?:__all__\.)?([\w.]+)", text)[1]) for _kind, module, text in entries}
    assert names == {(module, path or "import") for module, path in documented}
    assert ("module", "faultlab.sim", "always(name, predicate)") in entries


def test_a_declared_exception_is_recorded_with_its_base_classes():
    entries = api.modules.declared_entries([("faultlab.live.nodes.disk", "DiskError")])
    bases = [line.partition(" < ")[2] for _module, line in entries if " < " in line]
    assert bases == ["FaultlabError", "OSError", "Exception", "BaseException"]


# Each test below breaks the product in one way, and expects the recorded API to expose it.


def noticed(kind: str, subject: str) -> dict[str, str]:
    found = {}
    for release in RELEASES:
        found |= problems(release, [entry for entry in recorded(release) if entry[:2] == (kind, subject)])
    return {entry.text: why for entry, why in found.items()}


def test_a_removed_function_is_noticed(monkeypatch):
    monkeypatch.delattr(timeouts, "first_to_fire")
    assert noticed("module", "faultlab.models.timeouts") == {"first_to_fire(chain)": "missing"}


def test_a_removed_method_is_noticed(monkeypatch):
    monkeypatch.setattr(retry, "NaiveRetry", type("NaiveRetry", (), {"__init__": retry.NaiveRetry.__init__}))
    assert noticed("module", "faultlab.models.retry") == {"NaiveRetry.call(operation)": "missing"}


def test_a_removed_field_is_noticed(monkeypatch):
    monkeypatch.setattr(timeouts, "Level", dataclasses.make_dataclass("Level", ["name"]))
    assert noticed("module", "faultlab.models.timeouts")["Level.timeout_s"] == "missing"


@pytest.mark.parametrize(
    ("changed", "expected"),
    [
        (lambda attempts, failure_share: 0, "parameter attempts_max is missing"),
        (lambda attempts_max, failure_share, layers: 0, "new parameter layers is required"),
        (lambda attempts_max, failure_share, *, layers: 0, "new parameter layers is required"),
        (lambda failure_share, attempts_max: 0, "parameter attempts_max is no longer at position 1"),
        (lambda attempts_max, *, failure_share: 0, "parameter failure_share is no longer at position 2"),
        (lambda attempts_max, /, failure_share: 0, "parameter attempts_max can't be passed by name"),
        (2.0, "not callable"),
        (lambda attempts_max, failure_share=0.5, layers=1, *, exact=True: 0, None),
    ],
)
def test_a_changed_signature_is_noticed_if_it_breaks_a_call(monkeypatch, changed, expected):
    monkeypatch.setattr(retry, "calls_expected", changed)
    assert noticed("module", "faultlab.models.retry").get("calls_expected(attempts_max, failure_share)") == expected


def test_a_lost_default_is_noticed(monkeypatch):
    monkeypatch.setattr(retry.NaiveRetry.__init__, "__defaults__", (1.0, 300.0))
    assert list(noticed("module", "faultlab.models.retry").values()) == ["parameter attempts_max lost its default"]


def test_a_name_dropped_from_all_is_noticed(monkeypatch):
    monkeypatch.setattr("faultlab.__all__", ["language", "said"])
    assert noticed("module", "faultlab") == {"__all__.use_language": "missing from __all__"}


def test_a_removed_flag_is_noticed(monkeypatch):
    grade = cli.main.commands["grade"]
    monkeypatch.setattr(grade, "params", [p for p in grade.params if "--again" not in p.opts])
    assert noticed("command", "faultlab grade") == {"--again": "missing"}


def test_a_new_required_option_is_noticed(monkeypatch):
    grade = cli.main.commands["grade"]
    monkeypatch.setattr(grade, "params", [*grade.params, click.Option(["--term"], required=True)])
    assert all(why.endswith("--term") for why in noticed("command", "faultlab grade").values())
    assert "requires 1" in noticed("command", "faultlab grade")


def test_a_removed_flag_of_a_module_is_noticed(monkeypatch):
    monkeypatch.setattr(build, "main", lambda arguments: build.argparse.ArgumentParser().parse_args(arguments))
    assert noticed("command", "python -m faultlab.build") == {"--check": "missing", "--root VALUE": "missing"}


def test_a_removed_make_target_is_noticed(monkeypatch, tmp_path):
    (tmp_path / "Makefile").write_text(api.make.MAKEFILE.read_text("utf-8").replace("\ngates:", "\nmutation:"), "utf-8")
    monkeypatch.setattr(api.make, "MAKEFILE", tmp_path / "Makefile")
    assert noticed("make", "") == {"gates": "missing"}


def test_a_removed_check_is_noticed(monkeypatch):
    registry.find("breaker.threshold")
    monkeypatch.delitem(registry.CHECKS, "breaker.threshold")
    assert noticed("checks", "") == {"breaker.threshold": "missing"}


def test_a_removed_plan_key_or_choice_is_noticed(monkeypatch):
    monkeypatch.delitem(backup_plans.BACKUP_FIELDS, "locked")
    assert any(entry.endswith("/locked") for entry in noticed("plan", "BACKUP_PLAN"))
    monkeypatch.undo()
    monkeypatch.setitem(backup_plans.BACKUP_FIELDS, "place", schema.choice(["zone", "region"]))
    assert any("/place=" in entry for entry in noticed("plan", "BACKUP_PLAN"))


def test_a_removed_panel_keyword_is_noticed(monkeypatch):
    describe = BreakerPanel.describe

    def without_pattern(panel):
        described = describe(panel)
        return described | {"controls": [c for c in described["controls"] if c["name"] != "pattern"]}

    monkeypatch.setattr(BreakerPanel, "describe", without_pattern)
    monkeypatch.setattr(api.panels, "spec_of", api.panels.cache(api.panels.spec_of.__wrapped__))
    assert set(noticed("panel", "breaker_panel")) == {'pattern="random"', 'pattern="even"'}


def test_a_renamed_config_section_is_noticed(monkeypatch):
    renamed = type("Judge", (Configurable,), {"cell_s": Float().tag(config=True)})
    monkeypatch.setattr(pipeline, "JudgeExecute", renamed)
    assert noticed("config", "autograder.pipeline")["JudgeExecute.cell_s"] == "missing"
