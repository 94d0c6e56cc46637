"""`make lint` holds every new JavaScript file to its rules, and leaves the older files alone."""

import re
import shutil
import subprocess

import pytest

from faultlab.widgets.kit import modules
from tests.javascript import linters
from tests.javascript.linters import INTERFACES, ROOT

WIDGETS = "course/faultlab/widgets"
# The files that predate the rules. Lower this number when you rewrite or delete one.
EXEMPT_COUNT = 163
IMPORT = f'import {{ clockOf }} from "./{WIDGETS}/kit/shorthands.js";\n\n'
# By file name: source with one mistake, and part of the expected message.
MISTAKES = {
    "scripts/untyped.js": ("export const double = (n) => 2 * n;\n", "implicitly has an 'any' type"),
    "extra_argument.js": (f"{IMPORT}export const noon = clockOf(0, true);\n", "Expected 0-1 arguments, but got 2"),
    "misspelled.mjs": (
        "/** @param {Faultlab.Context} ctx */\nexport const widthOf = (ctx) => ctx.widht;\n",
        "Property 'widht' does not exist",
    ),
    "plural_without_number.js": (
        '/** @param {Faultlab.Context} ctx */\nexport const text = (ctx) => ctx.say({ other: "{n} nodes" });\n',
        "is not assignable",
    ),
    "unformatted.js": ("export const one   = 1\n", "Run `make format`"),
    "undefined_name.js": ("export const one = missing;\n", "no-undef"),
}


@pytest.fixture(scope="module")
def project(tmp_path_factory):
    """A copy of the kit, with the panel guide's example and the mistakes as new files."""
    root = tmp_path_factory.mktemp("project").resolve()
    shutil.copytree(ROOT / WIDGETS / "kit", root / WIDGETS / "kit", ignore=shutil.ignore_patterns("__pycache__"))
    for name in (".oxlintrc.json", ".prettierignore", ".prettierrc.json", "tsconfig.json", INTERFACES):
        shutil.copy(ROOT / name, root / name)
    subprocess.run(["git", "init", "-q"], cwd=root, check=True)
    guide = (ROOT / "docs/contributing/panels.md").read_text("utf-8")
    (root / WIDGETS / "copies").mkdir()
    (root / WIDGETS / "copies/picture.js").write_text(re.search(r"```js\n(.*?)```", guide, re.DOTALL)[1], "utf-8")
    for name, (source, _message) in MISTAKES.items():
        (root / name).parent.mkdir(exist_ok=True)
        (root / name).write_text(source, "utf-8")
    return root


@pytest.fixture(scope="module")
def report(project):
    return "\n".join(linters.check(project)).splitlines()


@pytest.mark.slow
@pytest.mark.parametrize("name", MISTAKES)
def test_a_mistake_in_a_new_file_is_reported_with_the_file(report, name):
    _source, message = MISTAKES[name]
    assert [line for line in report if line.startswith(name) and message in line], report


@pytest.mark.slow
def test_the_guides_example_passes_and_the_older_files_are_exempt(report):
    assert not [line for line in report if "copies" in line or "/kit/" in line]


@pytest.mark.slow
def test_formatting_changes_only_new_files_and_the_bundler_reads_the_result(project, tmp_path):
    root = shutil.copytree(project, tmp_path / "copy")
    names = ["axisX", "axisY", "cover", "fitting", "inLines", "logScale", "makePressable", "mark", "marks", "paragraph"]
    listed = ", ".join([*names, "setAttributes", "setText"])
    script = root / WIDGETS / "wide.js"
    script.write_text(f"import {{{listed}}} from './kit/drawing.js'\nexport {{{listed}}}", "utf-8")
    assert linters.reformat(root) == []
    assert script.read_text("utf-8").startswith("import {\n  axisX,\n")
    assert modules.in_order([script])[-1].exports == tuple(listed.split(", "))
    older = f"{WIDGETS}/kit/drawing.js"
    assert (root / older).read_bytes() == (ROOT / older).read_bytes()


def test_no_new_file_is_exempt():
    exempt = linters.exempt_files()
    assert exempt <= set(linters.all_files())
    assert len(exempt) == EXEMPT_COUNT
