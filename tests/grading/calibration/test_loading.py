"""Reading mutants.toml, alternative solutions, and the one-file-per-mutant layout of earlier releases."""

import shutil

import pytest

from autograder.calibration import loading, mutation

REFERENCE = "class Counter:\n    def up(self):\n        return 1\n"
TASK = loading.Task("a", "counter", REFERENCE, {"counter.limit": ["Counter"]})
FOLDER = "autograder/calibration/answers/a/counter"
FILE = f"{FOLDER}/mutants.toml"
HEAD = '[[mutant]]\nname = "twice"\ncheck = "counter.limit"\ndescription = "Counts twice."\n'
TWICE = HEAD + "[[mutant.replace]]\nold = 'return 1'\nnew = 'return 2'\n"
WHOLE = HEAD.replace("twice", "nothing") + "code = '''\nCounter = None\n'''\n"


def put(root, path, text):
    (root / path).parent.mkdir(parents=True, exist_ok=True)
    (root / path).write_bytes(text.encode())


def load(root, text, task=TASK):
    put(root, FILE, text)
    return loading.candidates(task, root)


def test_a_mutant_is_a_change_to_the_reference_or_a_whole_submission(tmp_path):
    assert load(tmp_path, TWICE + WHOLE) == [
        loading.Candidate("twice", REFERENCE.replace("1", "2"), "counter.limit", "Counts twice."),
        loading.Candidate("nothing", "Counter = None\n", "counter.limit", "Counts nothing."),
        loading.Candidate("reference", REFERENCE),
    ]


@pytest.mark.parametrize("newline", ["\n", "\r\n"])
def test_replacements_apply_in_order_and_keep_indentation_and_backslashes(tmp_path, newline):
    more = "[[mutant.replace]]\nold = '''\n        return 2\n'''\nnew = '''\n        n = '\\n'\n        return n\n'''\n"
    mutant, _reference = load(tmp_path, (TWICE + more).replace("\n", newline))
    assert mutant.code == "class Counter:\n    def up(self):\n        n = '\\n'\n        return n\n"


def test_a_mutant_can_change_an_alternative_solution(tmp_path):
    put(tmp_path, f"{FOLDER}/short.py", "def up():\n    return 1\n")
    mutant, _reference, alternative = load(tmp_path, TWICE.replace(HEAD, HEAD + 'base = "short"\n'))
    assert mutant.code == "def up():\n    return 2\n"
    assert alternative == loading.Candidate("short", "def up():\n    return 1\n")


def test_a_mutant_can_be_labeled_as_a_safety_violation(tmp_path):
    assert load(tmp_path, TWICE.replace(HEAD, HEAD + 'kind = "safety"\n'))[0].kind == loading.SAFETY


def test_the_starter_is_the_reference_without_its_solution_blocks(tmp_path):
    block = "### BEGIN SOLUTION\nsolved = True\n### END SOLUTION\n"
    task = loading.Task("a", "counter", f"a = 1\n{block}b = 2\n{block}", TASK.objects)
    assert load(tmp_path, HEAD + 'base = "starter"\n', task)[0].code == "a = 1\nb = 2\n"


@pytest.mark.parametrize(
    ("old", "new", "message"),
    [
        ("'return 2'\n", "'return 2'\n" + TWICE, "mutant twice: another mutant has the same name"),
        ("check =", "chek =", "mutant twice: unknown key 'chek'"),
        ("new =", "now =", "mutant twice: unknown key 'now' in a replacement"),
        ('description = "Counts twice."', "", "mutant twice: description is missing"),
        ('"Counts twice."', '" "', "mutant twice: description is missing"),
        ('name = "twice"', "", "mutant 1: name is missing"),
        ('"counter.limit"', '["counter.limit"]', "mutant twice: check must be a string"),
        ("counter.limit", "counter.other", "mutant twice: a/counter has no check 'counter.other'"),
        (HEAD, HEAD + 'kind = "unsafe"\n', "mutant twice: unknown kind 'unsafe'; use safety or lazy"),
        (HEAD, HEAD + 'base = "long"\n', "mutant twice: unknown base 'long'"),
        (HEAD, HEAD + "code = 'pass'\n", "mutant twice: give it either code, or replacements"),
        (TWICE, HEAD, "mutant twice: give it either code, or replacements"),
        ("[[mutant.replace]]", "[mutant.replace]", "mutant twice: start each replacement with [[mutant.replace]]"),
        ("new = 'return 2'", "", "mutant twice: each replacement needs two strings"),
        ("return 1", "return 7", "mutant twice: expected exactly one match for 'return 7', but found 0"),
        ("return 1", "e", "mutant twice: expected exactly one match for 'e', but found 4"),
        ("return 2", "return 2 +", "mutant twice: invalid Python at line 3 ('return 2 +')"),
        ("'return 2'", "return 2", "mutant twice: invalid TOML: Invalid value (at line 7,"),
        ("'return 2'", "'''\nreturn 2", "mutant twice: invalid TOML: Expected \"'''\""),
        (TWICE, "[[mutants]]\n", "unknown key 'mutants'"),
    ],
)
def test_an_invalid_mutant_is_reported_in_one_line(tmp_path, old, new, message):
    with pytest.raises(loading.GateError) as caught:
        load(tmp_path, TWICE.replace(old, new) + WHOLE)
    (line,) = str(caught.value).splitlines()
    assert line.startswith(f"{FILE}: {message}")


def test_a_toml_error_gives_the_line_number_in_the_file(tmp_path):
    with pytest.raises(loading.GateError, match=r"mutant twice: invalid TOML: .*line 14,"):
        load(tmp_path, WHOLE + TWICE.replace("'return 2'", "return 2"))


def test_a_tree_with_its_own_answers_runs(tmp_path, capsys):
    (tmp_path / "solutions").mkdir()
    shutil.copy(loading.ROOT / "solutions" / "3.3-backup.md", tmp_path / "solutions")
    mutant = """[[mutant]]
name = "zeros"
check = "objectives.loss"
description = "Returns nothing."
code = "def worst_case(policy): return 0, 0"
"""
    put(tmp_path, "autograder/calibration/answers/3.3-backup/objectives/mutants.toml", mutant)
    assert [task.title for task in mutation.tasks(tmp_path)] == ["3.3-backup/objectives"]
    assert mutation.run(tmp_path, seeds=1, only="zeros")
    assert "(1 of 1 mutants)" in capsys.readouterr().out
