"""Plant small mistakes in the package, one at a time, and count how many the tests notice.

    make mutants                                          20 mistakes in each of four packages
    python tests/mutants.py --again build/mutants.json    the same mistakes once more, after a change of the tests

1. Places are drawn by seed, spread over a package by its lines: comparisons, boundaries, constants, `and` and `or`,
   arithmetic, returned values, statements that vanish. Annotations, docstrings and messages are left alone.
2. One run of the suite with marks at these places tells which test files reach them. Where none does, or where nothing
   could be imported any more, the next place is drawn: such mistakes say nothing about the tests.
3. Each mistake is planted in a copy of the project. The files that reach it run until a test fails, that of the same
   name first, then the quick ones. A time-out is a failure.
4. Only the fast tests, which `make test` runs, get the first try. The mistakes that survive them then face the rest.

A mistake is known by its function and its line, so it is found again after a module has moved. Browser tests are left
out. What runs only inside the sandbox cannot leave marks: it is taken to be reached by the tests of the sandbox.
"""

from __future__ import annotations

import argparse
import ast
import compileall
import contextlib
import json
import math
import os
import random
import re
import resource
import shutil
import signal
import subprocess
import sys
import tempfile
import time
from collections import Counter, defaultdict
from collections.abc import Iterator
from dataclasses import asdict, dataclass, field
from pathlib import Path
from py_compile import PycInvalidationMode
from xml.etree import ElementTree

import psutil

ROOT = Path(__file__).resolve().parents[1]
PACKAGES = ("course/faultlab/sim", "course/faultlab/models", "course/faultlab/checks", "autograder")
NOT_OURS = ("answers", "stub")
SUITE = ("tests/unit", "tests/reference", "tests/notebooks", "tests/compatibility", "tests/grading", "tests/library")
FAST, REST = TIERS = ("fast", "rest")
PARALLEL = ("-n", "auto", "--maxprocesses", "4")
# Tests that take less than this together finish sooner without the workers' startup.
PARALLEL_FROM_S = 40
CONFINED = ("autograder/sandbox/worker.py", "launch.py")
TIMED = ("tests/grading", "tests/unit/live")
SPARE = 4
MEMORY_BYTES_MAX = 6 << 30

COMPARISONS = {ast.Eq: ("==", "!="), ast.NotEq: ("!=", "=="), ast.Is: ("is", "is not"), ast.IsNot: ("is not", "is")}
COMPARISONS |= {ast.In: ("in", "not in"), ast.NotIn: ("not in", "in")}
BOUNDARIES = {ast.Lt: ("<", "<="), ast.LtE: ("<=", "<"), ast.Gt: (">", ">="), ast.GtE: (">=", ">")}
ARITHMETIC = {ast.Add: ("+", "-"), ast.Sub: ("-", "+"), ast.Mult: ("*", "+"), ast.Div: ("/", "*")}
ARITHMETIC |= {ast.FloorDiv: ("//", "*"), ast.Mod: ("%", "+")}
BOOLEAN = {ast.And: ("and", "or"), ast.Or: ("or", "and")}
# Leaves a mark where somebody takes them, and is None everywhere.
MARK = "(getattr(__import__('builtins'), 'reached_', bool)(_mark_number_) and None)"
TAKE_MARKS = """
import builtins, os
seen = set()

def reached_(number):
    mark = number, os.environ.get("PYTEST_CURRENT_TEST", "").partition("::")[0]
    if mark not in seen:
        seen.add(mark)
        try:
            with open(os.environ["MARKS"], "a") as file:
                print(*mark, file=file)
        except (KeyError, OSError):
            pass

builtins.reached_ = reached_
"""
# Calls whose arguments are words.
WORDS = {"_", "N_", "note", "log", "debug", "info", "warning", "error", "exception", "print", "echo"}


@dataclass
class Mutant:
    """A line of a function, and what it becomes. `nth` counts equal lines in the function; `marked` is the line with a
    mark where it would change. `reached` has the test files that reach the line in each tier."""

    path: str
    function: str
    nth: int
    line: int
    kind: str
    before: str
    after: str
    marked: str = ""
    reached: dict[str, list[str]] = field(default_factory=dict)
    killed_by: str | None = None
    killed_in: str | None = None

    def __str__(self) -> str:
        change = f"    - {self.before.strip()}\n    + {self.after.strip()}"
        return f"{self.path}:{self.line} {self.function} ({self.kind})\n{change}"


# Places


class Places(ast.NodeVisitor):
    """Every mistake that could be made in the functions of a module, if it fits in one line."""

    def __init__(self, path: str, text: str) -> None:
        self.path, self.lines = path, text.split("\n")
        self.functions: list[str] = []
        self.starts: list[int] = []
        self.found: list[Mutant] = []
        self.visit(ast.parse(text))

    def add(self, kind: str, node: ast.expr, start: int, end: int, new: str, whole: ast.stmt | None = None) -> None:
        """The characters `start` to `end` of the line become `new`; `node` is what leaves a mark, and `whole` what must
        stand on the line."""
        line = self.lines[node.lineno - 1]
        lines = {node.lineno, node.end_lineno, *((whole.lineno, whole.end_lineno) if whole else ())}
        if not self.functions or len(lines) > 1 or not line.isascii():
            return
        mark = f"({MARK} or ({line[node.col_offset : node.end_col_offset]}))"
        nth = self.lines[self.starts[-1] : node.lineno - 1].count(line)
        marked = line[: node.col_offset] + mark + line[node.end_col_offset :]
        after = line[:start] + new + line[end:]
        self.found.append(Mutant(self.path, ".".join(self.functions), nth, node.lineno, kind, line, after, marked))

    def between(self, kind: str, node: ast.expr, left: ast.expr, right: ast.expr, signs: tuple[str, str]) -> None:
        """Another sign between two operands."""
        if left.end_lineno == right.lineno and left.end_col_offset is not None:
            line = self.lines[right.lineno - 1]
            start = line.find(signs[0], left.end_col_offset, right.col_offset)
            if start >= 0:
                self.add(kind, node, start, start + len(signs[0]), signs[1])

    def named(self, node: ast.ClassDef | ast.FunctionDef | ast.AsyncFunctionDef) -> None:
        if node.name in ("__repr__", "__str__", "to_text"):
            return
        self.functions.append(node.name)
        self.starts.append(node.lineno - 1)
        for statement in node.body:
            self.visit(statement)
        self.functions.pop()
        self.starts.pop()

    visit_ClassDef = visit_FunctionDef = visit_AsyncFunctionDef = named

    def nothing(self, node: ast.AST) -> None:
        """Messages, annotations and patterns."""

    visit_Raise = visit_JoinedStr = visit_Assert = nothing

    def visit_match_case(self, node: ast.match_case) -> None:
        for statement in node.body:
            self.visit(statement)

    def visit_AnnAssign(self, node: ast.AnnAssign) -> None:
        if node.value is not None:
            self.visit(node.value)

    def visit_Call(self, node: ast.Call) -> None:
        if _name(node) not in WORDS:
            self.generic_visit(node)

    def visit_Compare(self, node: ast.Compare) -> None:
        # Chance never lies on a boundary.
        if len(node.ops) == 1 and _name(node.left) != "random":
            for kind, signs in (("comparison", COMPARISONS), ("boundary", BOUNDARIES)):
                if type(node.ops[0]) in signs:
                    self.between(kind, node, node.left, node.comparators[0], signs[type(node.ops[0])])
        self.generic_visit(node)

    def visit_BoolOp(self, node: ast.BoolOp) -> None:
        self.between("boolean", node, node.values[0], node.values[1], BOOLEAN[type(node.op)])
        self.generic_visit(node)

    def visit_UnaryOp(self, node: ast.UnaryOp) -> None:
        if isinstance(node.op, ast.Not):
            self.add("boolean", node, node.col_offset, node.col_offset + len("not "), "")
        self.generic_visit(node)

    def visit_BinOp(self, node: ast.BinOp) -> None:
        text = any(
            isinstance(side, ast.JoinedStr | ast.Constant) and not _is_number(side) for side in (node.left, node.right)
        )
        if type(node.op) in ARITHMETIC and not text:
            self.between("arithmetic", node, node.left, node.right, ARITHMETIC[type(node.op)])
        self.generic_visit(node)

    def visit_Constant(self, node: ast.Constant) -> None:
        # A budget of 5,001 in place of 5,000 is no mistake.
        if type(node.value) is bool or (type(node.value) is int and node.value in (0, 1, 2)):
            new = not node.value if type(node.value) is bool else node.value + 1
            self.add("constant", node, node.col_offset, node.end_col_offset or 0, repr(new))

    def visit_Return(self, node: ast.Return) -> None:
        if node.value is not None and not (isinstance(node.value, ast.Constant) and node.value.value is None):
            self.add("returned value", node.value, node.value.col_offset, node.value.end_col_offset or 0, "None")
            self.visit(node.value)

    def statement(self, node: ast.Expr | ast.Assign | ast.AugAssign) -> None:
        target = node.targets[0] if isinstance(node, ast.Assign) else None
        call = isinstance(node, ast.Expr) and isinstance(node.value, ast.Call) and _name(node.value) not in WORDS
        if call or isinstance(node, ast.AugAssign) or isinstance(target, ast.Attribute | ast.Subscript):
            self.add("removed statement", node.value, node.col_offset, node.end_col_offset or 0, "pass", node)
        self.visit(node.value)

    visit_Expr = visit_Assign = visit_AugAssign = statement


def _is_number(node: ast.expr) -> bool:
    return isinstance(node, ast.Constant) and isinstance(node.value, int | float)


def _name(node: ast.expr) -> str:
    """What a call calls."""
    function = getattr(node, "func", None)
    return getattr(function, "id", getattr(function, "attr", ""))


def drawn(root: Path, package: str, count: int, seed: int) -> Iterator[list[Mutant]]:
    """For each part of a package, parts of equal length, places in the order in which they are tried."""
    rng = random.Random(f"{seed}/{package}")
    files = [
        p for p in sorted((root / package).rglob("*.py")) if not set(p.relative_to(root / package).parts) & {*NOT_OURS}
    ]
    lines: list[tuple[str, int]] = []
    near: dict[tuple[str, int], list[Mutant]] = defaultdict(list)
    for file in files:
        text, path = file.read_text("utf-8"), file.relative_to(root).as_posix()
        lines += [(path, number) for number in range(1, text.count("\n") + 1)]
        for mutant in Places(path, text).found:
            near[path, mutant.line].append(mutant)
    kinds: Counter[str] = Counter()
    for part in range(count):
        own = lines[len(lines) * part // count : len(lines) * (part + 1) // count]
        tried: list[Mutant] = []
        for _attempt in range(200):
            start = rng.randrange(len(own))
            close = [m for place in own[start : start + 15] for m in near[place] if m not in tried]
            if close and len(tried) < SPARE:
                rarest = min(kinds[m.kind] for m in close)
                tried.append(rng.choice([m for m in close if kinds[m.kind] == rarest]))
                kinds[tried[-1].kind] += 1
        yield tried


# The suite


class Copy:
    """A copy of the project, in which mistakes are planted and tests run."""

    def __init__(self, root: Path, place: Path, pytest: list[str]) -> None:
        self.root, self.pytest = place / "project", pytest
        self.marks, self.report = place / "marks", place / "report.xml"
        shutil.copytree(root, self.root, symlinks=True, ignore=shutil.ignore_patterns(".git", ".venv", "__pycache__"))
        if (root / ".venv").exists():
            (self.root / ".venv").symlink_to(root / ".venv")
        (place / "sitecustomize.py").write_text(TAKE_MARKS, encoding="utf-8")
        paths = [str(p) for p in (place, self.root / "course", self.root)]
        self.environment = {**os.environ, "PYTHONPATH": os.pathsep.join(paths), "PYTHONDONTWRITEBYTECODE": "1"}
        # The copy has no Git history, so every sample would otherwise widen beyond what `make test-all` runs.
        self.environment["FAULTLAB_IGNORE_CHANGES"] = "1"
        self.seconds: dict[str, dict[str, float]] = {tier: defaultdict(float) for tier in TIERS}
        self.failing: list[str] = []

    def compile(self) -> None:
        """Saves every process from compiling the project. Hashes, unlike timestamps, notice any planted mistake."""
        for folder in ("course/faultlab", "autograder", "web"):
            compileall.compile_dir(self.root / folder, quiet=2, invalidation_mode=PycInvalidationMode.CHECKED_HASH)

    def test(self, *arguments: str, cpu_s: int | None = None, **variables: str) -> tuple[int, str]:
        """Status and output of pytest. It has `cpu_s` seconds of the processor, and many more to wait for it; a status
        below 0 says that they were not enough."""

        def limit() -> None:
            if cpu_s is not None:  # a soft limit: the sandbox sets its own
                resource.setrlimit(resource.RLIMIT_CPU, (cpu_s, resource.getrlimit(resource.RLIMIT_CPU)[1]))

        command = [sys.executable, "-m", "pytest", "-q", "-p", "no:cacheprovider", "-m", "not browser", *self.pytest]
        command += arguments
        environment = {**self.environment, **variables}
        end_s = time.monotonic() + 10 * (cpu_s or math.inf)
        with tempfile.TemporaryFile("w+", encoding="utf-8", errors="replace") as output:
            process = psutil.Popen(
                command,
                cwd=self.root,
                env=environment,
                stdout=output,
                stderr=subprocess.STDOUT,
                start_new_session=True,
                preexec_fn=limit,
            )
            while (status := process.poll()) is None:
                time.sleep(0.2)
                with contextlib.suppress(psutil.Error, ProcessLookupError):  # it may end meanwhile
                    largest = max(one.memory_info().rss for one in (process, *process.children()))
                    if time.monotonic() > end_s or largest > MEMORY_BYTES_MAX:
                        os.killpg(process.pid, signal.SIGKILL)
            output.seek(0)
            return status, output.read()

    def change(self, path: str, lines: dict[int, str]) -> str:
        """Replace lines of a file by their numbers; returns the text that stood there."""
        file = self.root / path
        text = file.read_text("utf-8")
        changed = text.split("\n")
        for number, line in lines.items():
            changed[number - 1] = line
        file.write_text("\n".join(changed), encoding="utf-8")
        return text

    def mark(self, mutants: list[Mutant], suite: list[str], tier: str) -> None:
        """Run a tier of the suite once, and note for each mistake the test files that reach its line."""
        marked: dict[str, dict[int, str]] = defaultdict(dict)
        for number, mutant in enumerate(mutants):
            marked[mutant.path].setdefault(mutant.line, mutant.marked.replace("_mark_number_", str(number)))
        before = {path: self.change(path, lines) for path, lines in marked.items()}
        self.compile()
        self.marks.unlink(missing_ok=True)
        self.report.unlink(missing_ok=True)
        report = (f"--junitxml={self.report}", "-o", "junit_family=xunit1")
        status, output = self.test(f"--tier={tier}", *PARALLEL, *report, *suite, MARKS=str(self.marks))
        for path, text in before.items():
            (self.root / path).write_text(text, encoding="utf-8")
        self.compile()
        if status not in (0, 1, 5) or not self.report.exists():
            sys.exit(output[-3000:])
        seconds = self.seconds[tier]
        for case in ElementTree.parse(self.report).iter("testcase"):
            file = case.get("file") or ""
            seconds[file] += float(case.get("time") or 0)
            if case.find("failure") is not None or case.find("error") is not None:
                self.failing.append(f"{file}::{case.get('name')}")
                print(f"Ignoring {self.failing[-1]}, which fails without a mutant.", flush=True)
        files: dict[tuple[str, int], set[str]] = defaultdict(set)
        for line in self.marks.read_text("utf-8").splitlines() if self.marks.exists() else ():
            index, _space, file = line.partition(" ")
            files[mutants[int(index)].path, mutants[int(index)].line].add(file)
        inside = [file for file in seconds if "sandbox" in Path(file).name]
        for mutant in mutants:
            found = files[mutant.path, mutant.line] | set(inside if mutant.path.endswith(CONFINED) else ())
            mutant.reached[tier] = self.in_order(mutant.path, [file for file in found if file in seconds], tier)

    def in_order(self, path: str, files: list[str], tier: str) -> list[str]:
        """That of the same name first, then the quick ones."""
        stem = Path(path).stem
        return sorted(files, key=lambda file: (stem not in Path(file).stem, self.seconds[tier][file]))

    def total_s(self, files: list[str], tier: str) -> float:
        return sum(self.seconds[tier][file] for file in files)

    def kill(self, mutant: Mutant, tier: str) -> bool:
        """Whether the mistake was planted; `killed_by` says what noticed it."""
        before = self.change(mutant.path, {mutant.line: mutant.after})
        reached = mutant.reached[tier]
        try:
            for files in filter(None, (reached[:1], reached[1:])):
                status, mutant.killed_by = self.noticed(files, [], tier)
                if status not in (0, 1, 5) and not mutant.killed_by:
                    return False
                if mutant.killed_by:
                    mutant.killed_in = tier
                    break
            return True
        finally:
            (self.root / mutant.path).write_text(before, encoding="utf-8")

    def noticed(self, files: list[str], but: list[str], tier: str) -> tuple[int, str | None]:
        """The status of these tests, and the one that failed; `but` are not asked."""
        unasked = [f"--deselect={test}" for test in [*self.failing, *but] if test.partition("::")[0] in files]
        expected_s = self.total_s(files, tier)
        workers = PARALLEL if len(files) > 1 and expected_s >= PARALLEL_FROM_S else ()
        status, output = self.test("-x", f"--tier={tier}", *workers, *unasked, *files, cpu_s=60 + int(3 * expected_s))
        if status < 0:
            return status, f"time-out of {files[0]}"
        failed = re.search(r"^(?:FAILED|ERROR) (.+?)(?: - .*)?$", output, re.MULTILINE)
        # With workers, -x ends the run as an interruption, whose status is 2.
        stopped = status == 1 or (status == 2 and "stopping after" in output)
        if not stopped or not failed:
            return status, None
        # What measures real time may fail on a busy machine for no other reason, but seldom twice.
        if failed[1].startswith(TIMED) and self.test(failed[1])[0] == 0:
            return self.noticed(files, [*but, failed[1]], tier)
        return status, failed[1]


def found_again(root: Path, mutant: Mutant) -> Mutant | None:
    """The same mistake in this tree: in its file, else wherever a function of that name has that line."""
    files = sorted(root.glob("course/faultlab/**/*.py")) + sorted(root.glob("autograder/**/*.py"))
    for file in sorted(files, key=lambda file: file.relative_to(root).as_posix() != mutant.path):
        text = file.read_text("utf-8")
        if mutant.before in text:
            for other in Places(file.relative_to(root).as_posix(), text).found:
                if all(
                    getattr(other, same) == getattr(mutant, same) for same in ("function", "nth", "before", "after")
                ):
                    return other
    return None


def main() -> int:
    parser = argparse.ArgumentParser(description="Plant small mistakes, and count how many the tests notice.")
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--package", action="append", choices=PACKAGES, help="default: all four")
    parser.add_argument("--count", type=int, default=20, help="mistakes in each package")
    parser.add_argument("--root", type=Path, default=ROOT, help="the project, or another copy of it")
    parser.add_argument("--again", type=Path, help="plant those of an earlier result")
    parser.add_argument("--result", type=Path, default=ROOT / "build" / "mutants.json")
    parser.add_argument("--pytest", action="append", default=[], help="one more argument of pytest")
    parser.add_argument("suite", nargs="*", default=SUITE, help="folders and files of tests")
    options = parser.parse_args()
    root = options.root.resolve()
    if options.again:
        earlier = [Mutant(**one) for one in json.loads(options.again.read_text("utf-8"))]
        parts = [(_package(one.path), [again] if (again := found_again(root, one)) else []) for one in earlier]
    else:
        parts = [
            (package, part)
            for package in options.package or PACKAGES
            for part in drawn(root, package, options.count, options.seed)
        ]
    with tempfile.TemporaryDirectory(prefix="mutants-") as place:
        copy = Copy(root, Path(place), options.pytest)
        for tier in TIERS:
            copy.mark([mutant for _package, part in parts for mutant in part], [*options.suite], tier)
        planted: list[Mutant] = []
        for _package_of, part in parts:
            for mutant in part:
                if (any(mutant.reached.values()) or options.again) and copy.kill(mutant, FAST):
                    planted.append(mutant)
                    print(f"{mutant}\n    {mutant.killed_by or 'survives the fast tests'}", flush=True)
                    save(planted, options.result)
                    break
        survivors = [mutant for mutant in planted if not mutant.killed_by]
        for mutant in sorted(survivors, key=lambda one: copy.total_s(one.reached[REST], REST)):
            if not copy.kill(mutant, REST):  # Counting it as a survivor would flatter the fast tests.
                mutant.killed_by, mutant.killed_in = "an error in pytest", REST
            print(f"{mutant}\n    {mutant.killed_by or 'SURVIVES'}", flush=True)
            save(planted, options.result)
    print(*summary(planted), sep="\n")
    return 0


def save(planted: list[Mutant], path: Path) -> None:
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(json.dumps([asdict(mutant) for mutant in planted], indent=1) + "\n", encoding="utf-8")


def summary(planted: list[Mutant]) -> list[str]:
    groups: dict[str, list[Mutant]] = defaultdict(list)
    for mutant in planted:
        groups[_package(mutant.path)].append(mutant)
    groups["total"] = planted
    lines = [f"{'':24}{'injected':>10}{'caught':>10}{'by make test':>14}"]
    for name, mutants in groups.items():
        caught = [mutant for mutant in mutants if mutant.killed_by]
        caught_fast = [mutant for mutant in caught if mutant.killed_in == FAST]
        share = f" ({len(caught_fast) / len(caught):.0%})" if caught else ""
        lines.append(f"{name:24}{len(mutants):10}{len(caught):10}{len(caught_fast):14}{share}")
    return lines


def _package(path: str) -> str:
    return next(package for package in PACKAGES if path.startswith(package))


if __name__ == "__main__":
    sys.exit(main())
