"""nbgrader's steps for releasing, fetching, and listing assignments, extended to `course.toml` and both languages.

Formgrader and the Assignment List use them too, so the buttons do the same as our commands.
"""

import io
import os
import tempfile
from pathlib import Path
from typing import Any

from nbgrader.exchange.default import ExchangeFetchAssignment, ExchangeList, ExchangeReleaseAssignment

from autograder.grades import syllabus
from autograder.grades.syllabus_file import SyllabusError
from autograder.nbgrader_ext import publishing, source_hooks
from autograder.submissions import files as submission_files
from autograder.submissions import released_files, timestamps
from faultlab.authoring import answer_files
from faultlab.i18n import LANGUAGES, N_, _, default_language


class Release(ExchangeReleaseAssignment):
    """Also publishes `course.toml` and the other language. Students never see a partly copied assignment."""

    warnings: tuple[str, ...] = ()
    # Off for the releases that a private exchange makes by itself, which don't show warnings.
    _tests_solution = True

    def copy_files(self) -> None:
        root, exchange = Path(self.coursedir.root), Path(self.course_path)
        name = self.coursedir.assignment_id
        is_shared = bool(self.config.Faultlab.get("shared"))
        try:
            if not syllabus.load(root / syllabus.FILE)._offers(name, is_shared):
                self.fail(_("Can't release {name} because course.toml doesn't use it.", name=name))
            publishing.publish_syllabus(root, exchange)
        except SyllabusError as error:
            # On a private exchange, submitting requires a release, and a typo mustn't stop that.
            if is_shared:
                self.fail(str(error))
            self.log.warning("%s", error)
        if os.path.isdir(self.dest_path) and not self.force:
            self.fail(_("{name} is already released. To replace it, run `faultlab release {name}`.", name=name))
        if problem := source_hooks._release_problem(self):
            self.fail(problem)
        self._publish(Path(self.src_path), Path(self.dest_path))
        publishing.mark_released(exchange, name)
        self._publish_translations(exchange, name)
        if withheld := released_files.load(self.config, name).withheld:
            text = N_("Didn't release {names}. Check `max_file_size` and `include` in nbgrader's configuration.")
            self._warn(_(text, names=released_files.listed(withheld)))
        if self._tests_solution:
            self._warn_of_answers(exchange, name)
            for warning in source_hooks._solution_warnings(self):
                self._warn(warning)

    def _publish_translations(self, exchange: Path, name: str) -> None:
        publishing.remove_translations(exchange, name)
        source = Path(self.src_path)
        for language in LANGUAGES:
            translated = Path(self.coursedir.root, "exercises", language, name)
            if not translated.is_dir() or translated.samefile(source):
                continue
            if _graded_cells(translated) == _graded_cells(source):
                self._publish(translated, publishing.translation(exchange, name, language))
            else:
                text = N_("Didn't release {path} because its graded cells differ from those in {source}.")
                self._warn(_(text, path=translated, source=source))

    def _warn_of_answers(self, exchange: Path, assignment: str) -> None:
        suspects = []
        for name, path in publishing._supporting_files(exchange, assignment).items():
            with path.open("rb") as file:
                # The assignment's other notebooks have answer cells too, but their answers were removed.
                is_notebook = "/" not in name and name.endswith(".ipynb")
                content = io.BytesIO() if is_notebook else file
                if answer_files.is_suspect(name, content):
                    suspects.append(name)
        if suspects:
            text = N_(
                "Students get files that may contain answers: {names}. To withdraw one, delete it from build/source/ "
                "(or from exercises/ if it's only there), and release again."
            )
            self._warn(_(text, names=released_files.listed(suspects, limit=20)))

    def _warn(self, warning: str) -> None:
        self.warnings += (warning,)
        self.log.warning("%s", warning)

    def _publish(self, source: Path, target: Path) -> None:
        file_mode, folder_mode = (0o664, 0o2775) if self.coursedir.groupshared else (0o644, 0o755)
        with tempfile.TemporaryDirectory(prefix=".", dir=self.course_path) as staging:
            staged = Path(staging, "new")
            self.do_copy(str(source), str(staged))
            self.set_perms(staged, fileperms=file_mode, dirperms=folder_mode)
            publishing.make_folder(target.parent)
            if target.exists():  # a rename can't replace a nonempty folder, so let the old one go with `staging`
                target.rename(Path(staging, "old"))
            staged.rename(target)


def _graded_cells(folder: Path) -> set[tuple[str, str, float]]:
    """Return (notebook, grade ID, points) for each cell. Both languages share one gradebook, so these must match."""
    cells = set()
    for path in submission_files.notebooks(folder):
        for cell in submission_files.read_notebook(path)["cells"]:
            metadata = cell["metadata"].get("nbgrader", {})
            if any(metadata.get(kind) for kind in ("grade", "solution", "task")):
                cells.add((path.name, metadata.get("grade_id"), metadata.get("points", 0)))
    return cells


class Fetch(ExchangeFetchAssignment):
    def init_src(self) -> None:
        super().init_src()
        translated = publishing.translation(Path(self.course_path), self.coursedir.assignment_id, default_language())
        if translated.is_dir():
            self.src_path = str(translated)


class List(ExchangeList):
    """Leaves out assignments that `course.toml` no longer uses, and submissions from earlier terms."""

    assignments: list[str]

    def init_dest(self) -> None:
        super().init_dest()
        if not (self.remove or self.inbound):
            self.assignments = [path for path in self.assignments if self._is_current(Path(path))]

    def _is_current(self, path: Path) -> bool:
        info = self.parse_assignment(str(path))
        exchange, name = Path(self.root, info["course_id"]), info["assignment_id"]
        if self.cached:
            try:
                return timestamps.time_in(info["timestamp"]) >= publishing.term_start(exchange)
            except ValueError, OverflowError:
                return True
        return syllabus.load(exchange / syllabus.FILE)._offers(name, bool(self.config.Faultlab.get("shared")))

    def remove_files(self) -> Any:
        removed = super().remove_files()
        if not (self.inbound or self.cached):
            for info in removed:
                publishing.remove_translations(Path(self.root, info["course_id"]), info["assignment_id"])
        return removed
