"""README, CONTRIBUTING and the pages under docs/: links lead somewhere, and what people are told to type works."""

import re
import shlex
import subprocess
import tomllib
from itertools import chain
from urllib.parse import unquote

import click
import pytest

from autograder.cli import main
from autograder.grades import final_grade, syllabus
from autograder.hub import places
from autograder.nbgrader_ext.pipeline import JudgeExecute
from autograder.sandbox import Limits
from faultlab.authoring import parity
from faultlab.authoring.build import ROOT
from faultlab.checks import check
from faultlab.checks.judging import CheckFailed, registry
from faultlab.models.breaker import BreakerConfig, CircuitBreaker
from faultlab.sim import Node

PAGES = sorted([*ROOT.glob("*.md"), *ROOT.glob("docs/*.md"), *ROOT.glob("docs/contributing/*.md")])
TEXTS = {path.relative_to(ROOT).as_posix(): path.read_text("utf-8") for path in PAGES}
RUSSIAN = [name for name in TEXTS if name.endswith(".ru.md")]
# A block may contain MyST cells, which have fences of their own.
CODE_BLOCK = re.compile(r"^`{3,}(\w*)\n((?:^```\{.*?^```\n|.)*?)^`{3,}$", re.DOTALL | re.MULTILINE)
MAKEFILE = (ROOT / "Makefile").read_text("utf-8")


def anchors(text: str) -> set[str]:
    """The fragments that GitHub gives the headings of a page."""
    titles = re.findall(r"^#+ (.+)", parity.FENCE.sub("", text), re.MULTILINE)
    return {re.sub(r"[^\w\- ]", "", title.lower()).replace(" ", "-") for title in titles}


def commands(text: str) -> set[str]:
    """What a page tells people to type, in a line of its own or within a sentence."""
    blocks = [block for _language, block in CODE_BLOCK.findall(text)]
    inline = re.findall(r"`([^`]+)`", re.sub(r"^    .*", "", CODE_BLOCK.sub("", text), flags=re.MULTILINE))
    lines = [line.partition(" # ")[0].strip() for line in chain(*map(str.splitlines, blocks), inline)]
    return {re.sub(r"^\S*bin/", "", line) for line in lines}


def test_there_are_pages_in_both_languages():
    assert {"README.ru.md", "docs/instructors.ru.md", "docs/learners.ru.md"} <= set(RUSSIAN)


@pytest.mark.parametrize("name", TEXTS)
def test_every_link_leads_somewhere(name):
    for target in re.findall(r"\]\((?!https?://)([^)\s]+)\)", TEXTS[name]):
        path, _, fragment = unquote(target).partition("#")
        file = (ROOT / name).parent / path if path else ROOT / name
        assert file.exists(), target
        assert not fragment or fragment in anchors(file.read_text("utf-8")), target


@pytest.mark.parametrize("name", RUSSIAN)
def test_both_languages_tell_the_same(name):
    def alike(text: str) -> str:
        # A page, a picture and a heading have a name in each language.
        return re.sub(r"\.ru(?=\.md)|-(en|ru)(?=\.png|\.gif)|(?<=\.md)#[^)]+", "", text)

    def typed(text: str) -> list[str]:
        # A `text` block is a command's output, which is translated.
        blocks = ["" if language == "text" else block for language, block in CODE_BLOCK.findall(text)]
        return [re.sub(r"  +#.*|(?<=--language )\w+", "", block) for block in blocks]

    english = TEXTS[name.replace(".ru.md", ".md")]
    assert parity.compare(alike(english), alike(TEXTS[name])) == []
    assert typed(english) == typed(TEXTS[name])


@pytest.mark.parametrize("name", TEXTS)
def test_every_target_of_make_and_every_variable_exists(name):
    for command in (shlex.split(c) for c in commands(TEXTS[name]) if c.startswith("make ")):
        for argument in command[1:]:
            variable, is_variable, _ = argument.partition("=")
            assert re.search(rf"^{variable} \?=|\b{variable}\)" if is_variable else rf"^{argument}:", MAKEFILE, re.M)


@pytest.mark.parametrize("name", TEXTS)
def test_every_command_of_faultlab_takes_its_arguments(name):
    for arguments in (shlex.split(c)[1:] for c in commands(TEXTS[name]) if re.match("faultlab [a-z-]+", c)):
        try:
            with main.make_context("faultlab", arguments[:]) as group:
                command, sub, rest = main.resolve_command(group, [*group._protected_args, *group.args])
                sub.make_context(command, rest, parent=group).close()
        except click.exceptions.Exit, click.MissingParameter:  # --help, and a command that is only named
            continue


def visible_options(command: click.Command) -> set[str]:
    options = [option for option in command.params if isinstance(option, click.Option) and not option.hidden]
    return {name for option in options for name in option.opts}


def test_the_command_reference_lists_exactly_the_commands_and_their_options():
    introduction, *sections = re.split(r"^##+ ", TEXTS["docs/commands.md"], flags=re.MULTILINE)

    def listed_options(section: str) -> set[str]:
        items = re.findall(r"^- (`-.*?`): ", section, re.MULTILINE)
        return set(re.findall(r"`(--?[a-z-]+)", " ".join(items)))

    assert listed_options(introduction) == visible_options(main)
    assert "`--help`" in introduction

    documented = {
        heading[1]: listed_options(section) for section in sections if (heading := re.match(r"`([a-z-]+)", section))
    }
    context = click.Context(main)
    actual = {name: visible_options(main.get_command(context, name)) for name in main.list_commands(context)}
    assert documented == actual


def test_the_settings_table_has_every_setting_of_the_judge():
    table = TEXTS["docs/configuration.md"].partition("\n## nbgrader settings")[2]
    settings = JudgeExecute.class_own_traits(config=True)
    assert settings
    assert [name for name in settings if not re.search(rf"[.`]{name}\b", table)] == []


def test_the_compatibility_page_names_the_current_version():
    version = tomllib.loads((ROOT / "pyproject.toml").read_text("utf-8"))["project"]["version"]
    assert f"This is version {version}." in TEXTS["docs/compatibility.md"]


@pytest.mark.parametrize("name", TEXTS)
def test_examples_keep_class_data_in_the_folder_that_git_ignores(name):
    arguments = [word for line in commands(TEXTS[name]) if line.startswith("faultlab ") for word in line.split()]
    files = [argument for argument in arguments if argument.endswith((".csv", ".zip"))]
    assert [file for file in files if not file.startswith("grading/")] == []


def test_the_limits_of_the_sandbox_are_those_that_are_told():
    rows = re.findall(r"^\| (.+?) \| (\d+) ?(\w*) \| `?(\w*)`? ?\|$", TEXTS["docs/sandbox.md"], re.MULTILINE)
    told = {name or what: int(number) * {"MiB": 2**20, "KiB": 2**10}.get(unit, 1) for what, number, unit, name in rows}
    judge, box = JudgeExecute(), Limits()
    named = ("submission_s", "check_s", "cell_s", "answer_s")
    assert told == {name: getattr(judge, name) for name in named} | {
        "memory_mib": judge.memory_mib * 2**20,
        "Processes and threads": box.processes,
        "Disk space": box.disk_bytes,
        "File size": box.file_bytes,
        "Open files per process": box.open_files,
        "Output per cell": box.output_bytes,
    }


def test_the_specification_that_is_explained_is_the_worked_example():
    blocks = [code for _language, code in CODE_BLOCK.findall(TEXTS["docs/writing-checks.md"])]
    rules, operations = (code for code in blocks if "Spec" in code or "@operation" in code)
    example = (ROOT / "docs/example/checks/rate-limiter.py").read_text("utf-8")
    assert rules in example and operations in example


def test_the_limits_on_written_answers_match_the_code():
    from autograder.submissions import images, instructions, sanitize

    assert f"up to {images.IMAGE_MB_MAX} MB each and {images.IMAGES_PER_CELL_MAX} per cell" in TEXTS["docs/learners.md"]
    assert f"must fit in {sanitize.BYTES_MAX // 1_000_000} MB" in TEXTS["docs/learners.md"]
    assert f"wrote {instructions.ESSAY_WORDS} words or more" in TEXTS["docs/grading.md"]


def test_the_table_of_assignments_has_the_default_weights():
    rows = re.findall(r"^\| `([\w.-]+)` \|[^|]+\|[^|]+\| (\d+)", TEXTS["docs/course-grade.md"], re.MULTILINE)
    documented = {name: int(weight) for name, weight in rows}
    assert documented == {name: final_grade.worth(name) for name in final_grade.EXERCISES}


def test_the_sample_class_plants_its_bug_in_a_line_of_the_solution():
    (line,) = re.findall(r"^sed 's/(.+?)/", TEXTS["docs/instructors.md"], re.MULTILINE)
    assert line in (ROOT / "solutions/3.2-resilience.md").read_text("utf-8")


def test_the_example_syllabus_loads(tmp_path):
    (example,) = (code for language, code in CODE_BLOCK.findall(TEXTS["docs/configuration.md"]) if language == "toml")
    (tmp_path / "course.toml").write_text(example, encoding="utf-8")
    loaded = syllabus.load(tmp_path / "course.toml")
    assert [loaded.scheme.worth(name) for name in ("3.2-resilience", "3.5-consensus", "3.1-cap")] == [40, 60, 0]
    assert loaded.local(loaded.due("3.5-consensus")) == "2030-03-03 23:59 EST"


def test_the_syllabus_reference_has_every_key_and_the_right_defaults():
    documented = dict(re.findall(r"^\| `([\w.-]+)` (?:\|.*)?\| ?([^|]*?) ?\|$", TEXTS["docs/configuration.md"], re.M))
    assert set(re.findall(r"^# (\w+) = ", syllabus.EXAMPLE, re.M)) <= set(documented)
    default = final_grade.DEFAULT
    assert f"`capstone-banking` gets {default.worth('capstone-banking'):g} in all" in TEXTS["docs/course-grade.md"]
    numbers = {"pass_mark": default.pass_mark, "max_bonus": default.bonus}
    assert {name: float(documented[name].split()[0]) for name in numbers} == numbers


def test_the_recipe_for_a_failed_pull_keeps_both_copies_of_a_chapter(tmp_path):
    (recipe,) = (code for _language, code in CODE_BLOCK.findall(TEXTS["docs/upgrading.md"]) if "git checkout" in code)
    setup = """
        git init -q origin && mkdir origin/course && echo original > origin/course/chapter
        git -C origin add . && git -C origin -c user.name=Ann -c user.email=ann@example.org commit -qm Start
        git clone -q origin clone && cd clone
        mkdir -p work/course && echo jupyterlab > work/course/chapter && echo editor > course/chapter
    """
    subprocess.run(["sh", "-ec", setup + recipe], cwd=tmp_path, check=True, capture_output=True)

    clone = tmp_path / "clone"
    (kept,) = clone.glob("work/kept/*/chapter")
    assert kept.read_text() == "editor\n"
    assert (clone / "work/course/chapter").read_text() == "jupyterlab\n"
    assert (clone / "course/chapter").read_text() == "original\n"


def test_the_hub_guide_uses_the_names_that_setup_creates():
    paths = (places.HUB_CONFIG, places.PASSWORDS, places.NBGRADER_CONFIG, places.EXCHANGE)
    names = (places.UNIT.stem, places.STAFF_GROUP, places.STUDENT_GROUP, f"/{places.GRADER}/{places.COURSE_FOLDER}")
    for name in (*(path.as_posix() for path in paths), *names):
        assert name in TEXTS["docs/jupyterhub.md"]


@pytest.mark.thorough
def test_the_examples_of_a_real_cluster_run():
    names = {"__name__": "__main__"}
    for language, code in CODE_BLOCK.findall(TEXTS["docs/real-cluster.md"]):
        if language == "python":
            exec(code, names)
    assert names["report"]


def register_example(name: str, monkeypatch: pytest.MonkeyPatch) -> None:
    """Register the check called `name` from its code block in docs/writing-checks.md."""
    monkeypatch.setattr(registry, "CHECKS", dict(registry.CHECKS))
    (source,) = (code for _language, code in CODE_BLOCK.findall(TEXTS["docs/writing-checks.md"]) if name in code)
    exec(source, {"__name__": "example"})


def test_the_example_handwritten_check_fails_a_breaker_that_never_forgets(monkeypatch):
    register_example("breaker.window.tomorrow", monkeypatch)

    class NeverForgets(CircuitBreaker):
        def __init__(self, clock):
            super().__init__(clock, BreakerConfig(window_s=1e9))

    check("breaker.window.tomorrow", CircuitBreaker)
    with pytest.raises(CheckFailed):
        check("breaker.window.tomorrow", NeverForgets)


def test_the_example_protocol_check_passes_only_a_server_that_deduplicates(monkeypatch):
    register_example("counter.once", monkeypatch)

    class Idle(Node):
        def on_start(self, ctx):
            self.count = 0
            self.seen = set()

        def on_message(self, ctx, sender, message):
            pass

    class Naive(Idle):
        def on_message(self, ctx, sender, message):
            self.count += 1

    class Deduplicating(Idle):
        def on_message(self, ctx, sender, message):
            self.seen.add(message[1])
            self.count = len(self.seen)

    check("counter.once", Deduplicating)
    for server in (Idle, Naive):
        with pytest.raises(CheckFailed):
            check("counter.once", server)


def test_the_example_plan_check_passes_only_a_plan_that_meets_its_requirements(monkeypatch):
    register_example("snapshots.outage", monkeypatch)
    plan = {"interval": "10 min", "off_site": True}
    check("snapshots.outage", plan)
    for change in ({"off_site": False}, {"interval": "1 h"}, {"interval": "often"}):
        with pytest.raises(CheckFailed):
            check("snapshots.outage", plan | change)
