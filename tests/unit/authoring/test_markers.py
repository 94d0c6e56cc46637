"""Translations inside a cell, and solutions that leave no placeholder."""

import ast
import random

import pytest

from faultlab.authoring import build, markers, notebooks

CODE = '```{code-cell} ipython3\n:nbgrader: {"grade_id": "a", "solution": true}\n:tags: [no-stub]\n\n%s\n```\n'
ANSWER = '+++ {"nbgrader": {"grade_id": "a", "grade": true, "solution": true, "points": 1}}\n\n%s\n'
REGION = "#### %s\n\n<!-- BEGIN SOLUTION -->\n%s\n<!-- END SOLUTION -->"
BOTH = "Yes.\n\n<!-- ru -->\n\nДа."
BLANK, BLANK_RU = "YOUR ANSWER HERE", "ВАШ ОТВЕТ"


@pytest.fixture
def built(tmp_path):
    """Return a source's first cell as [English solution, English starter, Russian solution, Russian starter]."""

    def run(text):
        for folder in ("solutions", "course/src"):
            (tmp_path / folder).mkdir(parents=True)
        (path := tmp_path / "solutions/3.9-toy.md").write_text(text, encoding="utf-8")
        source = build.read_source(path, tmp_path)
        versions = notebooks.assignment(source, build.generate_config(tmp_path))
        cells = [notebook.cells[0].source for pair in versions.values() for notebook in pair]
        assert source.notebook.cells[0].source == cells[0]
        return cells

    return run


def test_no_stub_removes_only_unindented_solutions(built):
    gap = "def f():\n    # Step 1\n    # ru: Шаг 1\n    ### BEGIN SOLUTION\n    return 1\n    ### END SOLUTION"
    starter = "def f():\n    # %s 1\n    # %s\n    raise NotImplementedError()"
    cells = built(CODE % f"{gap}\n\n### BEGIN SOLUTION\nx = 2\n### END SOLUTION")
    assert cells[1::2] == [starter % ("Step", "YOUR CODE HERE"), starter % ("Шаг", "ВАШ КОД")]


def test_no_stub_keeps_a_starter_that_has_no_gaps(built):
    cells = built(CODE % "x = 1  # s  # ru: с\n### BEGIN SOLUTION\nx = 2\n### END SOLUTION")
    assert cells[1::2] == ["x = 1  # s", "x = 1  # с"]


def test_a_model_answer_is_split(built):
    assert built(ANSWER % BOTH) == ["Yes.", BLANK, "Да.", BLANK_RU]


def test_each_region_is_split(built):
    def cell(text):
        return f"{REGION % ('A', text)}\n\n{REGION % ('B', text)}"

    starter = f"#### A\n\n{BLANK}\n\n#### B\n\n{BLANK}"
    assert built(ANSWER % cell(BOTH)) == [cell("Yes."), starter, cell("Да."), starter.replace(BLANK, BLANK_RU)]


def test_given_headings_can_be_translated(built):
    english, russian = REGION % ("Why", "Yes."), REGION % ("Почему", "Да.")
    cells = built(ANSWER % f"{english}\n\n<!-- ru -->\n\n{russian}")
    assert cells == [english, f"#### Why\n\n{BLANK}", russian, f"#### Почему\n\n{BLANK_RU}"]


@pytest.mark.parametrize(
    ("text", "line"),
    [
        (CODE % "x = 1\n# ru: а", 6),
        (CODE % "x = 1  # ru: а", 5),
        (CODE % "x = 1  # a\n# ru: а", 6),
        (CODE % "# a\n\n# ru: а", 7),
        (CODE % "### BEGIN SOLUTION\n# ru: а\n### END SOLUTION", 6),
        (CODE % 'x = [\n"a"\n# ru: а\n]', 7),
        (CODE % '"""a\n# ru: а\n"""', 6),
        (CODE % "x = (  # a  # ru: а", 5),
        (BOTH, 3),
        (ANSWER % "Yes. <!-- ru --> Да.", 3),
        (ANSWER % "Yes.\n<!-- ru -->", 4),
        (ANSWER % f"{BOTH}\n<!-- ru -->\nДа.", 5),
        (ANSWER % f"{REGION % ('A', 'Yes.')}\n<!-- ru -->\nДа.", 8),
    ],
)
def test_a_misplaced_marker_is_reported_with_its_line(built, text, line):
    with pytest.raises(build.BuildError, match=rf"\Asolutions/3.9-toy.md:{line}: .*ru.*\Z"):
        built(text)


def without_docstrings(code):
    tree = ast.parse(code)
    for function in tree.body:
        del function.body[0]
    return ast.dump(tree)


def test_random_translations_change_only_comments_and_docstrings():
    rng = random.Random(50)
    for _ in range(500):
        texts = ["".join(rng.choices(["я", '"', '"""', "\\", "#", "'", "а б"], k=3)) for _ in range(rng.randint(1, 3))]
        run, comments = ([f"{prefix} {text}" for text in texts] for prefix in ("# ru:", "#"))
        docstring = rng.choice([['"""Doc."""'], ["r'Doc.'"], ['"""Doc.', "# More.", '"""']])
        shared = [["x = '# ru: data'"], ["### BEGIN SOLUTION"], ["# Shared.", ""], ['x = """', "# data", '"""']]
        # Each piece is its source, its English, and its Russian.
        pieces = [
            (["# One.", "# Two.", *run], ["# One.", "# Two."], comments),
            ([f"x = '#'  # s  {run[0]}"], ["x = '#'  # s"], [f"x = '#'  {comments[0]}"]),
            *((lines,) * 3 for lines in shared),
        ]
        chosen = [(["def f():", *docstring, *run], ["def f():", *docstring], []), *rng.choices(pieces, k=6)]
        source, english, body = ("\n    ".join(line for piece in chosen for line in piece[n]) for n in range(3))
        found, russian = markers.split_code(source)
        assert found == english and russian.endswith(f'"""\n    {body}'), source
        assert ast.get_docstring(ast.parse(russian).body[0]).strip() == "\n".join(texts), source
        assert without_docstrings(russian) == without_docstrings(english), source
