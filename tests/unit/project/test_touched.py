"""Finding the change under test, and the tests that it reaches."""

import shutil
import subprocess

import pytest

from tests import mutants, touched


def git(folder, *arguments):
    identity = ["-c", "user.name=Test", "-c", "user.email=test@example.com", "-c", "commit.gpgsign=false"]
    subprocess.run(["git", *identity, *arguments], cwd=folder, check=True, capture_output=True)


def commit(folder, name):
    (folder / name).write_text(name, encoding="utf-8")
    git(folder, "add", ".")
    git(folder, "commit", "-m", name)


@pytest.fixture
def clone(tmp_path, monkeypatch):
    """Clones a repository whose three commits each add a file."""
    monkeypatch.delenv("FAULTLAB_BASE", raising=False)
    git(tmp_path, "init", "origin")
    for name in ("first", "second", "третий"):
        commit(tmp_path / "origin", name)

    def make(*options):
        git(tmp_path, "clone", *options, (tmp_path / "origin").as_uri(), "clone")
        return tmp_path / "clone"

    return make


def test_in_a_fresh_clone_the_change_is_the_last_commit(clone):
    assert touched.changed(clone()) == ["третий"]


def test_local_work_includes_unpushed_commits_renames_and_untracked_files(clone):
    folder = clone()
    commit(folder, "unpushed")
    git(folder, "mv", "first", "renamed")
    (folder / "untracked").touch()
    assert touched.changed(folder) == ["first", "renamed", "unpushed", "untracked"]


def test_a_base_commit_covers_every_commit_of_a_push(clone, monkeypatch):
    monkeypatch.setenv("FAULTLAB_BASE", "HEAD~2")
    assert touched.changed(clone()) == ["second", "третий"]


def test_the_change_is_unknown_in_a_shallow_clone(clone):
    assert touched.changed(clone("--depth", "1")) is None


def test_the_change_is_unknown_if_the_base_commit_is_missing(clone, monkeypatch):
    monkeypatch.setenv("FAULTLAB_BASE", "0" * 40)
    assert touched.changed(clone()) is None


@pytest.mark.parametrize(
    ("files", "expected"),
    [
        (["course/faultlab/widgets/cart/picture.js"], True),
        (["README.md"], True),
        (["course/faultlab/widgets/cart_merge/picture.js"], False),
        ([], False),
        (None, True),
    ],
)
def test_a_trigger_fires_for_its_own_paths_or_an_unknown_change(files, expected, monkeypatch):
    monkeypatch.setattr(touched, "change_under_test", lambda: files)
    assert touched.touches("README.md", "course/faultlab/widgets/cart") is expected


def test_a_mutation_run_widens_no_sample_although_its_copy_has_no_history(tmp_path):
    source = tmp_path / "source"
    (source / "tests").mkdir(parents=True)
    shutil.copy(touched.__file__, source / "tests")
    (source / "tests" / "test_sample.py").write_text(
        "import touched\ndef test_sample(): assert not touched.touches('tests')"
    )
    status, output = mutants.Copy(source, tmp_path, []).test("tests")
    assert status == 0, output


def test_a_trigger_whose_path_does_not_exist_is_an_error():
    with pytest.raises(FileNotFoundError, match="course/faultlab/checks/raft"):
        touched.touches("README.md", "course/faultlab/checks/raft")


def test_every_path_that_make_quick_watches_or_runs_exists():
    for watched, tests in touched.READ_BY.items():
        for path in (watched, *tests):
            assert (touched.ROOT / path).exists(), path


def names(*files):
    return [path.relative_to(touched.ROOT / "tests").as_posix() for path in touched.near(list(files))]


def test_the_tests_next_to_a_model_come_first():
    found = names("course/faultlab/models/breaker.py")
    assert "unit/models/test_breaker.py" in found[:5]
    assert found.index("unit/models/test_breaker.py") < found.index("unit/models/test_stack.py")
    assert "unit/models/test_raft.py" not in found


@pytest.mark.slow
def test_a_name_that_a_package_hands_on_belongs_to_the_module_that_has_it():
    assert "unit/sim/test_world.py" in names("course/faultlab/sim/world.py")
    assert "unit/sim/test_latency.py" not in names("course/faultlab/live/proxy.py")


def test_what_is_no_module_reaches_the_tests_that_read_it():
    assert "notebooks/test_translations.py" in names("course/faultlab/locale/ru/sim.po")
    assert "notebooks/test_notebooks_built.py" in names("solutions/3.1-cap.md")
    assert "unit/widgets/test_cap.py" in names("course/faultlab/widgets/cap/picture.js")
    assert names("README.md") == ["unit/project/test_tracked_files.py", "unit/project/test_docs.py"]


def test_what_has_not_begun_when_the_time_is_up_is_counted():
    late, early = touched.Limited(-1), touched.Limited(60)
    assert late.pytest_runtest_protocol(None) is True and late.left == 1
    assert early.pytest_runtest_protocol(None) is None and early.left == 0
