"""The GitHub workflow tests every change and publishes only tested commits of the default branch."""

from __future__ import annotations

import os
import re
from pathlib import Path

import yaml

ROOT = Path(__file__).resolve().parents[3]
FOLDER = ROOT / ".github" / "workflows"
# BaseLoader keeps every scalar a string; other loaders read the key `on` as True.
WORKFLOW = yaml.load((FOLDER / "ci.yml").read_text("utf-8"), yaml.BaseLoader)
TEST, PUBLISH = WORKFLOW["jobs"]["test"], WORKFLOW["jobs"]["publish"]


def test_every_push_and_pull_request_runs_the_ci_script() -> None:
    assert not WORKFLOW["on"]["push"] and not WORKFLOW["on"]["pull_request"], "a filter leaves some changes untested"
    (step,) = [step for step in TEST["steps"] if ".ci/run" in step.get("run", "")]
    assert not {"if", "continue-on-error"} & {*TEST, *step}
    assert os.access(ROOT / ".ci" / "run", os.X_OK)


def test_the_macos_job_names_only_tests_that_exist() -> None:
    job, script = WORKFLOW["jobs"]["macos"], ROOT / ".ci" / "macos"
    assert job["runs-on"].startswith("macos-") and job["steps"][-1] == {"run": ".ci/macos"}
    assert os.access(script, os.X_OK)
    named = re.findall(r"(tests/\S+\.py)(?:::(\w+))?", script.read_text("utf-8"))
    assert named
    for pattern, test in named:
        assert any(f"def {test}" in path.read_text("utf-8") for path in ROOT.glob(pattern)), pattern


def test_only_a_tested_commit_of_the_default_branch_is_published() -> None:
    assert PUBLISH["needs"] == "test"
    # The full ref, because a tag can have the same short name as the branch.
    assert PUBLISH["if"] == "github.ref == format('refs/heads/{0}', github.event.repository.default_branch)"
    assert sum(path.read_text("utf-8").count("actions/deploy-pages@") for path in FOLDER.iterdir()) == 1
    assert PUBLISH["steps"][-1]["uses"].startswith("actions/deploy-pages@")


def test_only_the_publishing_job_has_write_permissions() -> None:
    assert WORKFLOW["permissions"] == {"contents": "read"}
    assert [name for name, job in WORKFLOW["jobs"].items() if "permissions" in job] == ["publish"]
    assert PUBLISH["permissions"] == {"contents": "read", "pages": "write", "id-token": "write"}


def test_a_push_to_another_branch_cannot_displace_a_waiting_deployment() -> None:
    assert "concurrency" not in WORKFLOW
    assert PUBLISH["concurrency"] == {"group": "pages", "cancel-in-progress": "false"}
    assert "github.ref" in TEST["concurrency"]["group"]
