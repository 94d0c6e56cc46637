"""The old names of the project's own modules and attributes."""

import importlib
import subprocess
import sys

import pytest

from faultlab import checks
from faultlab.checks.exercises import TOPICS
from faultlab.checks.judging import registry


def run(code):
    done = subprocess.run([sys.executable, "-P", "-c", code], capture_output=True, text=True)
    assert done.returncode == 0, done.stderr
    return done.stdout.strip()


@pytest.mark.parametrize("topic", ["breaker", "critical", "backup_plan", "cap", "documents"])
def test_a_topics_short_name_is_the_module_itself(topic):
    short = importlib.import_module(f"faultlab.checks.{topic}")
    assert short is importlib.import_module(f"faultlab.checks.exercises.{TOPICS[topic]}")
    assert getattr(checks, topic) is short


def test_the_first_old_name_may_be_a_submodule_of_a_moved_package():
    code = "import faultlab.checks.core.tasks as old, faultlab.checks.judging.tasks as new; print(old is new)"
    assert run(code) == "True"


def test_a_leftover_folder_does_not_hide_an_old_name(tmp_path):
    (tmp_path / "layout" / "__pycache__").mkdir(parents=True)
    prepare = f"import faultlab; faultlab.__path__.append({str(tmp_path)!r})"
    assert run(f"{prepare}; import faultlab.layout as old; print(old.__name__)") == "faultlab.workspace.layout"


def test_a_name_that_never_existed_is_missing():
    with pytest.raises(ModuleNotFoundError, match=r"No module named 'faultlab\.checks\.nothing'"):
        importlib.import_module("faultlab.checks.nothing")
    with pytest.raises(AttributeError, match=r"module 'faultlab\.checks' has no attribute 'nothing'"):
        _ = checks.nothing


def test_a_topic_added_as_in_the_first_release_is_found(tmp_path, monkeypatch):
    source = "from faultlab.checks.core import register\nregister('added.rule', title='A rule', examples=[[]])(print)\n"
    (tmp_path / "added.py").write_text(source)
    monkeypatch.setattr(checks, "__path__", [*checks.__path__, str(tmp_path)])
    monkeypatch.setattr(registry, "CHECKS", {})
    try:
        assert registry.find("added.rule").title == "A rule"
    finally:
        sys.modules.pop("faultlab.checks.added", None)
        vars(checks).pop("added", None)
