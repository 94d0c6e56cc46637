"""Markers inside a source's cells: translations, and solutions that leave no placeholder.

1. A run of `# ru:` lines translates the comment block or docstring directly above it.
2. `# seconds  # ru: ...` translates one comment.
3. `<!-- ru -->` separates an English model answer from the Russian one, in a whole cell or in one solution region.
4. In a cell tagged `no-stub`, an unindented solution region leaves nothing behind in the learner's version.
5. In a Russian notebook, nbgrader's placeholders are in Russian.

In a code cell, a translation replaces only comments and docstrings, so both languages run the same code.
"""

import io
import re
import textwrap
import tokenize
from functools import cache
from itertools import groupby
from typing import Any

from faultlab.workspace import migration

SOLUTION_MARKER = re.compile(r"^.*(?:BEGIN|END) SOLUTION.*\n?", re.MULTILINE)
# From a BEGIN comment in column 0 through the nearest END line, with no other BEGIN between them (rule 4).
UNINDENTED_SOLUTION = re.compile(r"^#.*BEGIN SOLUTION.*\n(?:(?!.*BEGIN SOLUTION).*\n)*?.*END SOLUTION.*\n?", re.M)
RU_COMMENT = re.compile(r"\s*# ru:")
STEP_NUMBER = re.compile(r"^(?:Step|Шаг) \d+\. ")
SEPARATOR = "<!-- ru -->"


class MisplacedMarker(Exception):
    """The arguments are the line's index in its cell, and the message."""


def split_code(code: str) -> tuple[str, str]:
    """Return a code cell in English and in Russian (rules 1 and 2)."""
    if "# ru:" not in code:
        return code, code
    lines = code.split("\n")
    comments, docstrings = _comments_and_docstrings(code)
    english, russian = dict(enumerate(lines)), dict(enumerate(lines))
    untranslated = set()  # the rows with a whole-line comment that has no `# ru:` of its own
    for row, column in comments.items():
        code_part = lines[row][:column]
        comment, *translation = RU_COMMENT.split(lines[row][column:], maxsplit=1)
        is_prose = comment and not SOLUTION_MARKER.match(comment)
        if translation and is_prose:
            english[row], russian[row] = code_part + comment, f"{code_part}#{translation[0]}"
        elif translation and (comment or code_part.strip()):
            raise MisplacedMarker(row, "put an English comment before `# ru:` on this line")
        elif is_prose and not code_part.strip():
            untranslated.add(row)
    # Each run of `# ru:` lines replaces the docstring or comment block from row `start` down to the run.
    runs = groupby(range(len(lines)), key=lambda row: bool(RU_COMMENT.match(lines[row])))
    for rows in (list(run) for is_russian, run in runs if is_russian):
        start = docstrings.get(rows[0] - 1, rows[0])
        is_docstring = start < rows[0]
        while not is_docstring and start - 1 in untranslated:
            start -= 1
        if start == rows[0]:
            raise MisplacedMarker(start, "put `# ru:` directly below the comment or docstring that it translates")
        translated = [RU_COMMENT.sub("", english.pop(row), count=1).removeprefix(" ") for row in rows]
        block = _docstring(translated) if is_docstring else "\n".join(f"# {line}".rstrip() for line in translated)
        indentation = lines[start].removesuffix(lines[start].lstrip())
        russian[start] = textwrap.indent(block, indentation)
        for row in range(start + 1, rows[-1] + 1):
            del russian[row]
    return "\n".join(english.values()), "\n".join(russian.values())


def _comments_and_docstrings(code: str) -> tuple[dict[int, int], dict[int, int]]:
    """Return each comment's column by its row, and each docstring's first row by its last."""
    try:
        tokens = list(tokenize.generate_tokens(io.StringIO(code).readline))
    except (tokenize.TokenError, SyntaxError) as error:
        raise MisplacedMarker(0, f"a cell with `# ru:` must be valid Python: {error.args[0]}") from error
    comments = {token.start[0] - 1: token.start[1] for token in tokens if token.type == tokenize.COMMENT}
    ignored = (tokenize.COMMENT, tokenize.NL, tokenize.INDENT, tokenize.DEDENT)
    significant = (token for token in tokens if token.type not in ignored)
    docstrings = {}
    for _is_newline, (first, *others) in groupby(significant, key=lambda token: token.type == tokenize.NEWLINE):
        if first.type == tokenize.STRING and not others:  # a statement that's just a string
            docstrings[first.end[0] - 1] = first.start[0] - 1
    return comments, docstrings


def _docstring(lines: list[str]) -> str:
    """Quote the lines as a docstring, escaping backslashes and any quote that would end it early."""
    text = "\n".join(lines) + "\n" if len(lines) > 1 else lines[0]
    return '"""' + re.sub(r'\\|"(?=""|"?\Z)', r"\\\g<0>", text) + '"""'


def split_answer(text: str, is_answer: bool) -> tuple[str, str]:
    """Return a Markdown cell in English and in Russian (rule 3)."""
    lines = text.split("\n")
    english, russian = dict(enumerate(lines)), dict(enumerate(lines))
    marker_rows = [row for row, line in enumerate(lines) if SOLUTION_MARKER.match(line)]
    regions = [range(begin + 1, end) for begin, end in zip(marker_rows[::2], marker_rows[1::2], strict=False)]
    separator_rows = [row for row, line in enumerate(lines) if SEPARATOR in line and f"`{SEPARATOR}`" not in line]
    for row in separator_rows:
        scope = next((region for region in regions if row in region), range(len(lines)))
        halves = ["\n".join(half).strip("\n") for half in (lines[scope.start : row], lines[row + 1 : scope.stop])]
        is_only_separator = sum(other_row in scope for other_row in separator_rows) == 1
        if not (is_answer and all(halves) and is_only_separator and lines[row].strip() == SEPARATOR):
            raise MisplacedMarker(row, f"put one {SEPARATOR} on its own line, between a model answer's two languages")
        if len({len(SOLUTION_MARKER.findall(half)) for half in halves}) > 1:
            raise MisplacedMarker(row, f"put {SEPARATOR} inside each solution region, or repeat the regions below it")
        english[scope.start], russian[scope.start] = halves
        for other_row in scope[1:]:
            del english[other_row], russian[other_row]
    return "\n".join(english.values()), "\n".join(russian.values())


@cache
def extend_nbgrader() -> None:
    """Apply rules 4 and 5, and stamp the edition. Our own preprocessor would be lost in a course that lists its own."""
    from nbgrader.preprocessors import ClearSolutions, ComputeChecksums

    replace_regions, clear = ClearSolutions._replace_solution_region, ClearSolutions.preprocess
    compute_checksums = ComputeChecksums.preprocess

    def remove_or_replace(self: Any, cell: Any, language: str) -> bool:
        removed = 0
        if "no-stub" in cell.metadata.get("tags", ()):
            source, removed = UNINDENTED_SOLUTION.subn("", cell.source)
            cell.source = source.strip("\n")
        return replace_regions(self, cell, language) or removed > 0

    def clear_and_translate(self: Any, notebook: Any, resources: Any) -> Any:
        notebook, resources = clear(self, notebook, resources)
        is_russian = notebook.metadata.get("faultlab", {}).get("language") == "ru"
        for cell in notebook.cells:
            if is_russian and cell.metadata.get("nbgrader", {}).get("solution"):
                cell.source = cell.source.replace("YOUR CODE HERE", "ВАШ КОД").replace("YOUR ANSWER HERE", "ВАШ ОТВЕТ")
        return notebook, resources

    def checksum_and_stamp(self: Any, notebook: Any, resources: Any) -> Any:
        # nbgrader repeats this step after the last change to a cell.
        return compute_checksums(self, with_edition(notebook), resources)

    ClearSolutions._replace_solution_region, ClearSolutions.preprocess = remove_or_replace, clear_and_translate
    ComputeChecksums.preprocess = checksum_and_stamp


def with_edition(notebook: Any) -> Any:
    """Stamp a notebook that learners get. A stamp that covered the solutions would let them test their guesses."""
    if "faultlab" in notebook.metadata:
        notebook.metadata.faultlab.edition = migration.edition(notebook.cells)
    return notebook
