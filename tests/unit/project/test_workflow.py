"""The GitHub workflow tests every change and publishes only tested commits of the default branch."""

from __future__ import annotations

import os
import re
from pathlib import Path

import pytest
import yaml

ROOT = Path(__file__).resolve().parents[3]
FOLDER = ROOT / ".github" / "workflows"
# BaseLoader keeps every scalar a string; other loaders read the key `on` as True.
WORKFLOW = yaml.load((FOLDER / "ci.yml").read_text("utf-8"), yaml.BaseLoader)
TEST, PUBLISH = WORKFLOW["jobs"]["test"], WORKFLOW["jobs"]["publish"]
NIGHTLY = yaml.load((FOLDER / "thorough.yml").read_text("utf-8"), yaml.BaseLoader)


def test_every_push_and_pull_request_runs_the_ci_script() -> None:
    assert not WORKFLOW["on"]["push"] and not WORKFLOW["on"]["pull_request"], "a filter leaves some changes untested"
    (step,) = [step for step in TEST["steps"] if step.get("run") == ".ci/container"]
    assert not {"if", "continue-on-error"} & {*TEST, *step}
    assert os.access(ROOT / ".ci" / "run", os.X_OK) and os.access(ROOT / ".ci" / "container", os.X_OK)


def test_the_thorough_suite_runs_on_a_schedule() -> None:
    assert NIGHTLY["on"]["schedule"]
    assert NIGHTLY["jobs"]["thorough"]["steps"][-1] == {"run": ".ci/container thorough"}


@pytest.mark.parametrize("job", [TEST, NIGHTLY["jobs"]["thorough"]], ids=["test", "thorough"])
def test_the_parallel_jobs_cover_every_shard_and_have_the_history(job) -> None:
    shards = job["strategy"]["matrix"]["shard"]
    assert shards == [f"{number + 1}/{len(shards)}" for number in range(len(shards))]
    assert job["env"]["SHARD"] == "${{ matrix.shard }}"
    assert job["steps"][0]["with"]["fetch-depth"] == "0"
    for variable in job["env"]:
        assert f"--env {variable}" in (ROOT / ".ci" / "container").read_text("utf-8")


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


def test_the_shards_of_one_run_do_not_cancel_each_other() -> None:
    assert "matrix.shard" in TEST["concurrency"]["group"]


def runs(job, event: str, visibility: str, opt_in: str = "") -> bool:
    """Evaluate a job's condition, which may only be a list of alternative comparisons."""
    context = {
        "github.event_name": event,
        "github.event.repository.visibility": visibility,
        "vars.FAULTLAB_FULL_CI": opt_in,
    }
    if "if" not in job:
        return True
    comparisons = [re.fullmatch(r"(\S+) == '(\w+)'", part.strip()).groups() for part in job["if"].split("||")]
    return any(context[name] == value for name, value in comparisons)


@pytest.mark.parametrize(
    ("job", "event"),
    [(WORKFLOW["jobs"]["macos"], "push"), (NIGHTLY["jobs"]["thorough"], "schedule")],
    ids=["macos", "nightly"],
)
def test_a_private_repository_runs_an_expensive_job_only_if_it_opts_in(job, event) -> None:
    assert runs(job, event, "public") and runs(job, event, "private", opt_in="true")
    assert not runs(job, event, "private") and not runs(job, event, "internal")


def test_a_private_repository_can_run_the_thorough_suite_by_hand() -> None:
    assert runs(NIGHTLY["jobs"]["thorough"], "workflow_dispatch", "private")


@pytest.mark.parametrize(("page", "fork"), [("publishing.md", "In a fork"), ("publishing.ru.md", "В форке")])
def test_the_guide_covers_forks_and_private_repositories(page, fork) -> None:
    text = (ROOT / "docs" / page).read_text("utf-8")
    first, _second, last = re.findall(r"^\d\. (.+)", text, re.MULTILINE)
    assert first.startswith(fork) and "*Actions*" in first
    # Any push happened before the workflows were enabled, so the first run has to be manual.
    assert f"*{WORKFLOW['name']}*" in last and "Run workflow" in last and "workflow_dispatch" in WORKFLOW["on"]
    assert "GitHub Free" in text and "`FAULTLAB_FULL_CI`" in text
    shards = len(TEST["strategy"]["matrix"]["shard"])
    assert f" {shards * int(TEST['timeout-minutes']) + int(PUBLISH['timeout-minutes'])} " in text
