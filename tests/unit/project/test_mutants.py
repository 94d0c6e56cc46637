"""What `make mutants` plants: small mistakes in what a function does, and nothing else."""

import ast
import shutil

from tests.mutants import FAST, REST, ROOT, Mutant, Places, drawn, found_again, summary

EXAMPLE = '''
LIMIT = 1

def held(at_s: float, since: int | None = None) -> bool:
    """Is it 1 or 2?"""
    if at_s < 0 or since == 2:
        raise ValueError(f"{at_s} is below {0 + 1}")
    log.warning(_("Held for {n} s", n=at_s - 1))
    self.count += 1
    return not since
'''


def test_each_kind_of_mistake_is_made_and_words_are_left_alone():
    made = {(one.kind, one.after.strip()) for one in Places("x.py", EXAMPLE).found}
    assert made == {
        ("boundary", "if at_s <= 0 or since == 2:"),
        ("comparison", "if at_s < 0 or since != 2:"),
        ("boolean", "if at_s < 0 and since == 2:"),
        ("constant", "if at_s < 1 or since == 2:"),
        ("constant", "if at_s < 0 or since == 3:"),
        ("constant", "self.count += 2"),
        ("removed statement", "pass"),
        ("returned value", "return None"),
        ("boolean", "return since"),
    }


def test_what_is_drawn_is_python_with_the_mistake_and_with_its_mark():
    parts = list(drawn(ROOT, "course/faultlab/sim", count=5, seed=3))
    assert len(parts) == 5 and all(parts)
    for one in (mutant for part in parts for mutant in part):
        lines = (ROOT / one.path).read_text("utf-8").split("\n")
        assert lines[one.line - 1] == one.before != one.after
        for changed in (one.after, one.marked):
            ast.parse("\n".join([*lines[: one.line - 1], changed, *lines[one.line :]]))


def test_the_same_mistake_is_found_after_its_module_has_moved(tmp_path):
    one = next(drawn(ROOT, "course/faultlab/sim", count=1, seed=1))[0]
    assert found_again(ROOT, one) == one
    place = tmp_path / "course" / "faultlab" / "elsewhere.py"
    place.parent.mkdir(parents=True)
    shutil.copy(ROOT / one.path, place)
    again = found_again(tmp_path, one)
    assert (again.path, again.after) == ("course/faultlab/elsewhere.py", one.after)


def test_the_fast_tiers_share_is_of_the_mistakes_that_any_test_catches():
    def planted(path, tier):
        return Mutant(path, "f", 0, 1, "constant", "0", "1", killed_by=tier and "a test", killed_in=tier)

    mutants = [planted("autograder/cli.py", tier) for tier in (FAST, FAST, FAST, REST, None)]
    _heading, *rows = summary([*mutants, planted("course/faultlab/sim/node.py", None)])
    assert [row.split() for row in rows] == [
        ["autograder", "5", "4", "3", "(75%)"],
        ["course/faultlab/sim", "1", "0", "0"],
        ["total", "6", "4", "3", "(75%)"],
    ]
