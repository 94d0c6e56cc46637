"""The guide's code runs as printed, and its output is what the guide says."""

import re
from importlib.metadata import distribution

import pytest

from faultlab.authoring.build import ROOT

GUIDE = (ROOT / "docs" / "reference" / "guide.md").read_text(encoding="utf-8")
FILES = dict(re.findall(r"^```python\n# (\S+)\n(.*?)^```", GUIDE, re.DOTALL | re.MULTILINE))
WITH_A_CRASH = """
from test_leases import *

def test_with_a_crash():
    assert search(LeasedCache, LeasedReader, {options})
"""

pytestmark = pytest.mark.slow


@pytest.fixture(scope="module")
def failures(environment, tmp_path_factory):
    project = tmp_path_factory.mktemp("guide")
    assert len(FILES) == GUIDE.count("```python")
    for name, code in FILES.items():
        (project / name).write_text(code, encoding="utf-8")
    options = re.search(r"`(crashes=.*?)`", GUIDE)[1]
    (project / "test_crash.py").write_text(WITH_A_CRASH.format(options=options), encoding="utf-8")
    return environment.pytest(project)[1]


def test_the_first_test_fails_with_the_quoted_output(failures):
    (quoted,) = re.findall(r"^```text\n(.*?)^```", GUIDE, re.DOTALL | re.MULTILINE)
    assert quoted in failures["test_the_cache_stays_fresh"]
    assert "Warning" not in failures["test_the_cache_stays_fresh"]


def test_the_regression_tests_pass_and_use_the_printed_prefix(failures):
    def steps(text):
        return re.findall(r"\('deliver', .*\),", text.replace('"', "'"))

    assert failures["test_leases_prevent_stale_sets"] == ""
    assert failures["test_a_late_set_is_stale_without_leases"] == ""
    assert steps(FILES["test_leases.py"]) == steps(failures["test_the_cache_stays_fresh"]) != []


def test_a_restarted_cache_accepts_an_old_lease(failures):
    restart_then_set = r"cache start again\n.*cache\.lease = 0\n.*cache <- reader  \('set', 'old', 0\)"
    assert re.search(restart_then_set, failures["test_with_a_crash"], re.DOTALL)


def test_the_install_commands_are_enough_for_russian(environment, tmp_path):
    for name in re.search(r"^pip install (\w.*)", GUIDE, re.MULTILINE)[1].split():
        (tmp_path / name).symlink_to(distribution(name).locate_file(name))
    code = "import faultlab.sim as s, faultlab; faultlab.use_language('ru'); print(s.explore({'A': s.Node}))"
    output = environment.run(tmp_path, environment.python, "-c", f"{code}; s.explore({{}}, restarts='always')")
    assert "1 состояние" in output and "ValueError: restarts принимает" in output
