"""Warns a learner, before grading, about anything in a notebook that will obviously cost points."""

import ast
import keyword
import re
import warnings
from collections.abc import Sequence
from pathlib import Path

from autograder.submissions import files as submission_files
from autograder.submissions import formatting, instructions, sanitize
from autograder.submissions.cell_copies import defined_names
from autograder.submissions.notebook_cells import Data, SubmittedCell, Trusted
from faultlab.i18n import N_, _
from faultlab.workspace import untouched

SYNTAX_ERRORS_MAX = 5
_NO_ANSWERS = N_("The notebook has no answers yet. If you've written some, save the notebook and try again.")
# In a one-line cell, IPython accepts a magic without its "%".
AUTOMAGIC = re.compile(rf"(?!(?:print|{'|'.join(keyword.kwlist)})\b)[a-z_]+ [\w./~-][^()\n]*")


def inspect(path: Path, trusted: list[Trusted], released: Sequence[Data]) -> sanitize.Examined:
    """Examine a notebook as the grader will, and add our warnings to its findings."""
    data = path.read_bytes()
    supporting = submission_files.beside(path.parent, {path.name}, links=True)
    examined = sanitize.examine(data, trusted, released, supporting.files)
    if examined.ungradable:
        return examined
    cells = list(sanitize.cells_in(sanitize.read(data)))
    examined.findings += syntax_errors(cells)
    formatting.undo(cells, released)
    if sanitize.is_blank(examined, trusted) and not examined.doubtful and not _has_own_code(cells, released):
        examined.findings.insert(0, _(_NO_ANSWERS))
    return examined


def is_blank(path: Path, trusted: list[Trusted], released: Sequence[Data]) -> bool:
    """Return whether a notebook is readable and has no answers."""
    return _(_NO_ANSWERS) in inspect(path, trusted, released).findings


def _has_own_code(cells: list[SubmittedCell], released: Sequence[Data]) -> bool:
    """Return whether the learner defined anything outside the answer cells."""
    provided = {"".join(cell["source"]).strip() for notebook in released for cell in notebook["cells"]}
    if released:
        release = instructions.Release(released, cells, language=None)
        cells = [cell for cell in cells if not release.is_unedited(cell)]
        cells = [cell for cell in cells if not untouched.is_starter(cell.type, cell.source, cell.about)]
    sources = [cell.source for cell in cells if cell.type == "code"]
    return any(source.strip() not in provided and defined_names(source) for source in sources)


def syntax_errors(cells: Sequence[SubmittedCell]) -> list[str]:
    findings = []
    for cell in cells:
        if cell.type == "code" and (error := _syntax_error(cell.source)):
            text = N_("Cell {n} won't run because of a syntax error on line {line} ({error}).")
            findings.append(_(text, n=cell.number, line=error.lineno or 1, error=error.msg))
    return findings[:SYNTAX_ERRORS_MAX]


def _syntax_error(source: str) -> SyntaxError | None:
    if _compile_error(source) is None or AUTOMAGIC.fullmatch(source.strip()):
        return None
    # IPython is slow to import, and only cells with magics need it.
    from IPython.core.inputtransformer2 import TransformerManager

    try:
        error = _compile_error(TransformerManager().transform_cell(source))
    except SyntaxError, ValueError, RuntimeError:
        return _compile_error(source)
    if error and error.lineno:
        # IPython drops the cell's leading blank lines.
        leading_space = source.removesuffix(source.lstrip())
        error.lineno += leading_space.count("\n")
    return error


def _compile_error(source: str) -> SyntaxError | None:
    try:
        with warnings.catch_warnings(action="ignore"):
            compile(source, "<cell>", "exec", ast.PyCF_ALLOW_TOP_LEVEL_AWAIT, dont_inherit=True)
    except SyntaxError as error:
        return error
    except (ValueError, RecursionError, MemoryError) as error:
        return SyntaxError(str(error))
    return None
