"""A mistyped marker, misplaced metadata, or a rubric that doesn't add up stops the build at its line."""

import random

import nbformat
import pytest

from faultlab.authoring import build, lint, near_misses
from faultlab.i18n import speaking

ANSWER = '{"grade_id": "why", "grade": true, "solution": true, "points": 4}'
SOURCE = f"""# Mini

```{{code-cell}} ipython3
:nbgrader: {{"grade_id": "double", "solution": true}}

def double(x):
    # Double it.
    # ru: Удвойте.
    ### BEGIN SOLUTION
    return 2 * x
    ### END SOLUTION

def triple(x):
    #### BEGIN SOLUTION
    return 3 * x
    #### END SOLUTION
```

```{{code-cell}} ipython3
:nbgrader: {{"grade_id": "works", "grade": true, "points": 10}}

assert double(2) == 4
### BEGIN HIDDEN TESTS
assert triple(7) == 21
### END HIDDEN TESTS
```

Why?

| Criterion | Points |
|---|---|
| Names the cause | 3 |
| Gives an example | 1 |

+++ {{"nbgrader": {ANSWER}}}

Because.

+++ {{"nbgrader": {{"grade_id": "draw", "task": true, "locked": true, "points": 2}}}}

Draw it.

=== BEGIN MARK SCHEME ===
Two arrows.
=== END MARK SCHEME ===
"""
PAIRS = {
    "SOLUTION": ("#### BEGIN SOLUTION", "#### END SOLUTION"),
    "HIDDEN TESTS": ("### BEGIN HIDDEN TESTS", "### END HIDDEN TESTS"),
    "MARK SCHEME": ("=== BEGIN MARK SCHEME ===", "=== END MARK SCHEME ==="),
}


def problem(root, text, config=None):
    (root / "solutions").mkdir(exist_ok=True)
    (root / "solutions/mini.md").write_text(text, encoding="utf-8")
    try:
        lint.check_source(root, "mini", config or {})
    except build.BuildError as error:
        assert "\n" not in str(error)
        return str(error)
    return ""


def place(fragment):
    return f"solutions/mini.md:{SOURCE[: SOURCE.index(fragment)].count(chr(10)) + 1}: "


def with_markers(region, begin, end):
    return SOURCE.replace(PAIRS[region][0], begin).replace(PAIRS[region][1], end)


@pytest.mark.parametrize(
    ("region", "begin", "end"),
    [
        ("SOLUTION", "### Begin Solution", "### End Solution"),
        ("SOLUTION", "#begin  solution", "#end\tsolution"),
        ("SOLUTION", "### BEGIN\xa0SOLUTION", "### END\u200b SOLUTION"),
        ("SOLUTION", "begin solution", "end solution"),
        ("SOLUTION", "### BEGIN_SOLUTION", "### END-SOLUTION"),
        ("SOLUTION", "### BeginSolution", "### EndSolution"),
        ("SOLUTION", "### START SOLUTION", "### STOP SOLUTION"),
        ("SOLUTION", "### SOLUTION BEGIN", "### SOLUTION END"),
        ("SOLUTION", "### ВЕGIN SОLUTION", "### ЕND SОLUTION"),
        ("SOLUTION", "### BEING SOLUTOIN", ""),
        ("SOLUTION", "# Solution starts here", "# End of solution"),
        ("SOLUTION", "### Begin solution (part b)", "### End solution (part b)"),
        ("SOLUTION", "### BEGIN ANSWER", "### END ANSWER"),
        ("SOLUTION", "### НАЧАЛО РЕШЕНИЯ", "### КОНЕЦ РЕШЕНИЯ"),
        ("SOLUTION", "### BEGIN SOLUTION", ""),
        ("SOLUTION", "### BEGIN SOLUTION", "### BEGIN SOLUTION"),
        ("SOLUTION", "### END SOLUTION", "### BEGIN SOLUTION"),
        ("SOLUTION", "### BEGIN HIDDEN TESTS", "### END HIDDEN TESTS"),
        ("SOLUTION", "### BEGIN MARK SCHEME", "### END MARK SCHEME"),
        ("HIDDEN TESTS", "### BEGIN HIDDEN TEST", "### END HIDDEN TEST"),
        ("HIDDEN TESTS", "### BEGIN HIDDEN", "### END HIDDEN"),
        ("HIDDEN TESTS", "### begin hiden tests", "### END HIDDEN TESTS"),
        ("HIDDEN TESTS", "### BEGIN SOLUTION", "### END SOLUTION"),
        ("SOLUTION", "# SOLUTION", ""),
        ("SOLUTION", "y = 3 * x  # SOLUTION", ""),
        ("SOLUTION", "y = 3 * x #solution no prompt", ""),
        ("HIDDEN TESTS", "# HIDDEN", ""),
        ("HIDDEN TESTS", "## Hidden Test ##", ""),
        ("MARK SCHEME", "=== Begin Mark Scheme ===", "=== End Mark Scheme ==="),
        ("MARK SCHEME", "<!-- BEGIN MARKING SCHEME -->", "<!-- END MARKING SCHEME -->"),
        ("MARK SCHEME", "**BEGIN MARKSCHEME**", "**END MARKSCHEME**"),
    ],
)
def test_a_mistyped_or_misplaced_marker_is_reported_at_its_line(tmp_path, region, begin, end):
    assert problem(tmp_path, with_markers(region, begin, end)).startswith(place(PAIRS[region][0]))


def mistype(rng, marker):
    """Change the case or the separators, or make one typo."""
    at = rng.randrange(len(marker) - 1)
    typos = [
        marker[:at] + marker[at + 1 :],
        marker[:at] + rng.choice("XQ01 ") + marker[at + 1 :],
        marker[:at] + marker[at + 1] + marker[at] + marker[at + 2 :],
        marker[: at + 1] + marker[at:],
        marker,
    ]
    return rng.choice([str.upper, str.lower, str.title])(rng.choice(typos)).replace(" ", rng.choice("  _-"))


def test_random_typos_in_both_markers_never_pass(tmp_path):
    rng = random.Random(52)
    for _case in range(150):
        region = rng.choice(list(PAIRS))
        begin, end = (f"### {mistype(rng, f'{verb} {region}')}" for verb in ("BEGIN", "END"))
        still_works = f"BEGIN {region}" in begin and f"END {region}" in end
        assert bool(problem(tmp_path, with_markers(region, begin, end))) is not still_works, (begin, end)


def test_the_typo_distance_counts_each_edit_once():
    rng = random.Random(52)
    for _case in range(200):
        word = "".join(rng.sample("ABCDEFGH", 6))
        at = rng.randrange(5)
        swapped = word[:at] + word[at + 1] + word[at] + word[at + 2 :]
        assert near_misses.is_within(word, swapped, 1) and not near_misses.is_within(word, swapped, 0)
        assert near_misses.is_within(word, f"X{swapped}", 2) and not near_misses.is_within(word, f"X{swapped}Y", 1)


@pytest.mark.parametrize(
    "text",
    [
        "# begin your solution here\nx = 1\n# end your solution here",
        "# Solution starts here\npass\n# Solution ends here",
        "# End of solution",
        "# Start the solution with a loop.",
        "# start resolution\nx = 1\n# end resolution",
        "# Solution\n# Hidden tests\n# Old solution\n# Smart solution\n# Send solution",
        "solution.start()\nstart_solution = 1\nend(solution)\nsolution_end",
        "x = 0  # solution start",
        "# Hidden tests start from an empty bucket.",
        'row = {"grade_id": 3, "grader": {"name": "Ann"}}',
        "# We use nbgrader: it grades this cell.",
    ],
)
def test_ordinary_comments_and_prose_are_accepted(tmp_path, text):
    assert problem(tmp_path, SOURCE.replace("def triple", f"{text}\ndef triple").replace("Why?", text)) == ""


@pytest.mark.filterwarnings("ignore:All code cells")
@pytest.mark.parametrize(
    ("old", "new", "offset"),
    [
        (f'+++ {{"nbgrader": {ANSWER}', f'+++\n{{"nbgrader": {ANSWER}', 1),
        (f'+++ {{"nbgrader": {ANSWER}', f'++ {{"nbgrader": {ANSWER}', 0),
        (f'+++ {{"nbgrader": {ANSWER}', f'+++ {{"nbgarder": {ANSWER}', 0),
        (f'+++ {{"nbgrader": {ANSWER}', f'+++ {{"metadata": {{"nbgrader": {ANSWER}}}', 0),
        (f'+++ {{"nbgrader": {ANSWER}}}', f"+++ {ANSWER}", 0),
        (f'+++ {{"nbgrader": {ANSWER}}}', f'+++ {{"nbgrader": {ANSWER}}}\n\n+++', 0),
        (f'+++ {{"nbgrader": {ANSWER}}}', f'+++ {{"nbgrader": {ANSWER}', 0),
        ('"solution": true, "points"', '"soluton": true, "points"', 0),
        ('"solution": true, "points"', '"solution": "true", "points"', 0),
        ('"solution": true, "points"', '"points"', 0),
        ('"grade": true, "solution": true', '"solution": true', 0),
        (':nbgrader: {"grade_id": "double"', 'nbgrader: {"grade_id": "double"', 0),
        (':nbgrader: {"grade_id": "double"', ':nbgrader {"grade_id": "double"', -1),
        (':nbgrader: {"grade_id": "double"', ':nbgrader:{"grade_id": "double"', -1),
        (':nbgrader: {"grade_id": "double"', ':nbgrader:\n{"grade_id": "double"', -1),
        (':nbgrader: {"grade_id": "double"', ':NBGrader: {"grade_id": "double"', 0),
        (':nbgrader: {"grade_id": "double"', ':tags: []\n\n:nbgrader: {"grade_id": "double"', 2),
        ('\n:nbgrader: {"grade_id": "double"', ' :nbgrader: {"grade_id": "double"', 0),
        ('{code-cell} ipython3\n:nbgrader: {"grade_id": "d', '{code_cell} ipython3\n:nbgrader: {"grade_id": "d', 1),
        ('"double", "solution": true}', '"double"}', 0),
    ],
)
def test_misspelled_or_misplaced_metadata_is_reported_at_its_line(tmp_path, old, new, offset):
    line = int(place(old).split(":")[1]) + offset
    assert problem(tmp_path, SOURCE.replace(old, new)).startswith(f"solutions/mini.md:{line}: ")


def test_a_header_with_a_character_missing_is_rejected_or_harmless(tmp_path):
    rng = random.Random(52)
    headers = [line for line in SOURCE.split("\n") if "nbgrader" in line]
    for _case in range(100):
        header = rng.choice(headers)
        at = rng.randrange(len(header))
        if not problem(tmp_path, SOURCE.replace(header, header[:at] + header[at + 1 :])):
            cells = build.read_source(tmp_path / "solutions/mini.md").notebook.cells
            assert [bool(cell.metadata.get("nbgrader", {}).get("solution")) for cell in cells] == [0, 1, 0, 0, 1, 0]


def test_a_course_can_have_its_own_markers(tmp_path):
    config = {"ClearSolutions": {"begin_solution_delimeter": "CUT FROM", "end_solution_delimeter": "CUT TO"}}
    own = SOURCE.replace("BEGIN SOLUTION", "CUT FROM").replace("END SOLUTION", "CUT TO")
    assert problem(tmp_path, own, config) == ""
    assert "Write CUT FROM" in problem(tmp_path, SOURCE, config)
    assert "Write CUT FROM" in problem(tmp_path, own.replace("#### CUT", "#### cut"), config)


@pytest.mark.parametrize(
    ("header", "is_rubric"),
    [("Criterion | Points", True), ("Что нужно | Баллы", True), ("Criteria | Max", True), ("Server | Weight", False)],
)
def test_a_rubric_must_add_up_but_a_table_of_data_need_not(tmp_path, header, is_rubric):
    found = problem(tmp_path, SOURCE.replace("cause | 3", "cause | 2.5").replace("Criterion | Points", header))
    assert found.startswith(place("| Criterion") + "This rubric adds up to 3.5, but why is worth 4") is is_rubric
    assert bool(found) is is_rubric


def test_a_comment_that_introduces_a_real_region_is_accepted(tmp_path):
    text = SOURCE.replace("#### BEGIN", "# SOLUTION\n    #### BEGIN").replace(
        "### BEGIN HID", "# HIDDEN\n### BEGIN HID"
    )
    assert problem(tmp_path, text) == ""


def test_a_dropped_question_keeps_its_rubric(tmp_path):
    assert problem(tmp_path, SOURCE.replace('"points": 4', '"points": 0')) == ""


def test_a_failed_build_writes_nothing(tmp_path):
    problem(tmp_path, with_markers("SOLUTION", "### Begin Solution", "### End Solution"))
    with pytest.raises(build.BuildError, match="mistyped marker"):
        build.build_all(tmp_path)
    assert not list(tmp_path.rglob("*.ipynb"))


def test_an_edited_notebook_and_a_module_are_checked_too(tmp_path):
    assert problem(tmp_path, SOURCE) == ""
    build.build_all(tmp_path)
    folder = tmp_path / "build/source/ru/mini"
    (folder / "helpers.py").write_text("x = 1\n### BEGIN SOLUTION\n")
    assert problem(tmp_path, SOURCE).startswith("build/source/ru/mini/helpers.py:2: Students would get")
    notebook = nbformat.read(folder / "mini.ipynb", 4)
    notebook.cells[2].source = notebook.cells[2].source.replace("TESTS", "TEST")
    nbformat.write(notebook, folder / "mini.ipynb")
    assert problem(tmp_path, SOURCE).startswith("build/source/ru/mini/mini.ipynb: cell 3, line 2: ")


def test_a_clones_first_build_lists_only_the_instructors_notebooks(capsys):
    built_in = [f"build/source/{language}/3.1-cap/3.1-cap.ipynb" for language in ("en", "ru")]
    build.show(build.Report([*built_in, "exercises/en/mini/mini.ipynb"]), check=False)
    output = capsys.readouterr().out
    assert output.startswith("built: exercises/en/mini/mini.ipynb\n") and "3.1-cap" not in output


@pytest.mark.parametrize(
    ("check", "expected"),
    [
        (False, ["собрано: a.ipynb", "удалено, нет исходника: b.ipynb", "без изменений: 3"]),
        (True, ["устарело: a.ipynb", "нет исходника: b.ipynb", "без изменений: 3"]),
    ],
)
def test_a_builds_report_is_translated(capsys, check, expected):
    with speaking("ru"):
        build.show(build.Report(written=["a.ipynb"], stale=["b.ipynb"], unchanged=3), check)
    assert capsys.readouterr().out.splitlines() == expected


@pytest.mark.parametrize(
    ("line", "message"),
    [
        ("from faultlab.models._raft import Raft", "no faultlab.models._raft. Import faultlab.models.raft instead."),
        ("from faultlab.models import (retry as r,  # a, b\n  _raft)", "Import faultlab.models.raft instead."),
        ("from faultlab.sim import Node, Nod", "no faultlab.sim.Nod. Use a name from the API reference instead."),
        ("import faultlab.legacy", "no faultlab.legacy."),
    ],
)
def test_an_import_that_this_version_lacks_is_reported_at_its_line(tmp_path, line, message):
    found = problem(tmp_path, SOURCE.replace("def triple", f"{line}\ndef triple"))
    assert found.startswith(place("def triple")) and message in found


def test_a_source_that_declares_contract_revisions_still_builds(tmp_path):
    lines = 'from faultlab.widgets import raft_panel as panel\n_CONTRACT_REVISIONS = {"raft": 2}\n'
    assert problem(tmp_path, SOURCE.replace("def triple", f"{lines}def triple")) == ""
