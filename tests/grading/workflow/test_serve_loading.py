"""Loading a node class from a notebook or a Python file."""

import json
import pickle
import sys
from pathlib import Path
from textwrap import dedent

import cloudpickle
import pytest
from nbformat.v4 import new_code_cell, new_notebook

from autograder.workflow.course import CourseError
from autograder.workflow.serving.loading import find_source, load_class
from faultlab.i18n import LANGUAGES, speaking
from tests.serving import ASSIGNMENT, cell_with_id, released_notebook, save, solved_notebook

STORE = """
from faultlab.sim import Node

class Raft(Node):
    def on_request(self, ctx, request, call):
        ctx.reply(request, self.result())

    def result(self):
        return {result}
"""


@pytest.fixture(autouse=True)
def folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    monkeypatch.setattr(sys, "path", list(sys.path))


def load(*cells, name=None):
    notebook = new_notebook(cells=[new_code_cell(dedent(cell)) for cell in cells])
    return load_class(save(notebook, Path("my.ipynb")), name).node_class


def error_of(*cells, name=None):
    with pytest.raises(CourseError) as caught:
        load(*cells, name=name)
    assert "\n" not in str(caught.value)
    return str(caught.value)


@pytest.mark.parametrize("language", LANGUAGES)
def test_a_solved_exercise_loads_without_running_its_checks_or_panels(language, tmp_path, capsys):
    notebook = solved_notebook(language)
    loaded = load_class(save(notebook, tmp_path / "mine.ipynb"))
    assert [base.__name__ for base in loaded.node_class.__mro__[:4]] == ["Raft", "Replication", "Election", "Node"]
    assert loaded.origin.endswith(f"mine.ipynb, cell {notebook['cells'].index(cell_with_id(notebook, 'raft-3')) + 1}")
    names = {name for name in loaded.node_class.commit.__globals__ if not name.startswith("__")}
    # A demo imports these in the same statement as Node.
    names -= {"Client", "Scenario", "World"}
    assert names == {"Node", "FOLLOWER", "CANDIDATE", "LEADER", "Election", "Replication", "Raft", "execute"}
    assert capsys.readouterr() == ("", "")


@pytest.mark.parametrize(
    ("steps", "method"), [((), "begin_election"), (["raft-1"], "merge"), (["raft-1", "raft-2"], "apply")]
)
def test_an_unsolved_exercise_names_the_first_stub(steps, method, tmp_path):
    with pytest.raises(
        CourseError, match=rf"cell \d+, line \d+: {method} still raises NotImplementedError.*--reference"
    ):
        load_class(save(solved_notebook(steps=steps), tmp_path / "mine.ipynb"))


def test_a_stub_that_cannot_run_is_accepted():
    cell = """
    class Base(Raft):
        def result(self):
            raise NotImplementedError
        def unused(self):
            raise NotImplementedError

    class Raft(Base):
        def result(self):
            return 2
            raise NotImplementedError()
    """
    assert load(STORE.format(result=1), cell)().result() == 2


@pytest.mark.parametrize(
    "cell",
    [
        "X = 7",
        "%matplotlib inline\n!exit 1\nlen?\nX = 7",
        "%%time\nX = 7",
        "%time X = 7",
        "    %pip install nothing\n    X = 7",
        "X = 3\nX += 4",
        "T = {}\nfor i in range(8):\n    T[i] = i\nX = T[7]",
        "T = []\nT.append(7)\nX = T[0]",
        "T = []\ndef register(f):\n    T.append(f)\n@register\ndef seven():\n    return 7\nX = T[0]()",
        "X = 0\ndef configure():\n    global X\n    X = 7\nconfigure()",
        "X = 0\nRaft.result = lambda self: 7",
        "X = 0\nR = Raft\nS = R\nS.result = lambda self: 7",
        "X = 0\nfor cls in (Raft,):\n    cls.result = lambda self: 7",
        "T = {'a': []}\nrow = T['a']\nrow.append(7)\nX = T['a'][0]",
        "X = 0\nsetattr(Raft, 'result', lambda self: 7)",
        "X = 0\ndef patch(cls):\n    cls.result = lambda self: 7\npatch(Raft)",
        "from math import *\nX = isqrt(49)",
        "try:\n    from nowhere import X\nexcept ImportError:\n    X = 7",
        "X = 1 / 0\nX = 7",
        "from __future__ import annotations\nfrom dataclasses import dataclass\n"
        "@dataclass\nclass Entry:\n    term: Later = 7\nX = Entry().term",
    ],
)
def test_whatever_the_class_needs_is_run(cell):
    node_class = load(STORE.format(result="X"), cell)
    assert pickle.loads(cloudpickle.dumps(node_class))().result() == 7


@pytest.mark.parametrize(
    "cell",
    [
        "explode(Raft)",
        "result = explode(Raft)",
        "R = Raft\nR = explode()\nR.result = None",
        "def demo(cls):\n    explode(cls)\ndemo(Raft)",
        "if __name__ == '__main__':\n    X = explode()",
        "from faultlab.live import NodeCluster\nwith NodeCluster(explode()) as cluster:\n    X = cluster.leader()",
        "import faultlab\nX = faultlab.checks.check(explode())",
        "class Acceptor(Node)\n    explode()",
        "%%bash\ntouch exploded",
        "await explode()",
        "import no_such_module",
    ],
)
def test_nothing_else_is_run(cell, tmp_path):
    explode = "def explode(*_):\n    open('exploded', 'w').close()\nX = 7"
    assert load(STORE.format(result="X"), explode, cell)().result() == 7
    assert not (tmp_path / "exploded").exists()


def test_modules_and_scripts_beside_the_notebook_are_found(tmp_path):
    (tmp_path / "beside_serve.py").write_text("THREE = 3")
    (tmp_path / "script.py").write_text("%run script.py\nFOUR = 4")
    assert load("from beside_serve import THREE\n%run script.py", STORE.format(result="THREE + FOUR"))().result() == 7


@pytest.mark.parametrize(
    ("cell", "expected"),
    [
        ("\n\nX = 1 / 0", "my.ipynb, cell 2, line 3: ZeroDivisionError: division by zero. Raft needs this code"),
        ("%%time\n\n%matplotlib inline\nX = (1 +)", "my.ipynb, cell 2, line 4: SyntaxError: invalid syntax."),
        ("def X():\n    break", "my.ipynb, cell 2, line 2: SyntaxError: 'break' outside loop."),
        ("def f():\n    raise SystemExit('a\\nb')\nX = f()", "my.ipynb, cell 2, line 2: SystemExit: a b."),
        ("from nowhere import *", "my.ipynb, cell 2, line 1: ModuleNotFoundError: No module named 'nowhere'."),
        ("class Raft(Raft)\n    pass", "my.ipynb, cell 2, line 1: SyntaxError: expected ':'."),
        ("Raft = 3", "my.ipynb, cell 2: Raft isn't a subclass of Node."),
        ("class Raft(Node):\n    pass", "my.ipynb, cell 2: Raft has no on_request method"),
        ("class Raft(Raft):\n    def __init__(self, size): ...", "my.ipynb, cell 2: Raft() raised TypeError"),
    ],
)
def test_a_broken_cell_is_reported_with_its_line(cell, expected):
    assert error_of(STORE.format(result="X"), cell).startswith(expected)


def test_the_class_is_chosen_by_name_or_because_it_is_the_only_one():
    first, second = (STORE.format(result=n).replace("Raft", name) for n, name in enumerate(["First", "Second"]))
    assert load(second)().result() == 1
    assert load(first, second, name="First")().result() == 0
    assert error_of(first, second) == "my.ipynb doesn't define Raft. Choose a class with --class: First, Second."
    assert error_of("x = 1", name="Mine").startswith("my.ipynb doesn't define Mine. Pass a file that has a Node class")
    with speaking("ru"):
        assert "ячейка 1, строка 1" in error_of("Raft = 1 / 0")


@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig", "utf-16"])
@pytest.mark.parametrize("name", ["mine.py", "mine (1).IPYNB", "mine.ipynb.txt"])
def test_files_load_as_windows_saves_them(name, encoding, tmp_path):
    text = STORE.format(result="'да'").replace("\n", "\r\n")
    if not name.endswith(".py"):
        text = json.dumps(new_notebook(cells=[new_code_cell(text)]), ensure_ascii=False)
    (tmp_path / name).write_bytes(text.encode(encoding))
    assert load_class(tmp_path / name).node_class().result() == "да"


def test_an_answer_cell_that_became_markdown_still_counts(tmp_path):
    notebook = solved_notebook()
    cell_with_id(notebook, "raft-2")["cell_type"] = "markdown"
    assert load_class(save(notebook, tmp_path / "mine.ipynb")).node_class.__base__.__name__ == "Replication"


@pytest.mark.parametrize(
    ("name", "data", "expected"),
    [
        ("a.ipynb", b"", "The file is empty. Save it again"),
        ("a.ipynb", b'{"cells": [', r"corrupted \(invalid JSON at 1:12\). Save it again"),
        ("a.py", "x = 'да'".encode("cp1251"), "Save it as UTF-8"),
        ("a.html", b"<html>", "line 1: SyntaxError"),
    ],
)
def test_an_unreadable_file_gets_one_line(name, data, expected, tmp_path):
    (tmp_path / name).write_bytes(data)
    with pytest.raises(CourseError, match=expected):
        load_class(tmp_path / name)


def test_the_default_is_the_fetched_exercise_whatever_else_is_fetched(tmp_path, monkeypatch):
    monkeypatch.setenv("FAULTLAB_ROOT", str(tmp_path))
    save(released_notebook(), tmp_path / "exercises" / "en" / ASSIGNMENT / f"{ASSIGNMENT}.ipynb")
    save({}, tmp_path / "work" / "3.1-cap" / "3.1-cap.ipynb")
    with pytest.raises(CourseError, match=r"Run `faultlab fetch 3\.5-consensus`.*--reference"):
        find_source(None)
    mine = save({}, tmp_path / "work" / ASSIGNMENT / "renamed.ipynb")
    assert {find_source(argument).resolve() for argument in (None, ASSIGNMENT, f"work/{ASSIGNMENT}")} == {mine}
    with pytest.raises(CourseError, match=r"No file found at nope\.ipynb"):
        find_source("nope.ipynb")
