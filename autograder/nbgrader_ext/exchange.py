"""nbgrader's exchange, for work that does not come as it expects: `config.py` puts these steps in.

1. Somebody's editor lock, unreadable file or endless link does not keep the others from handing in, nor a half copy in
   the exchange.
2. Collecting replaces a submission only by a newer one, and never without keeping what somebody laid there by hand.
   Unchanged work keeps its first timestamp (`versions.py`), and IDs ignore case (`student_ids.py`).
3. Feedback goes back to those who handed in by the exchange; those who did not are named in the log.
4. On a shared exchange, students submit only as themselves (`accounts.py`).
"""

from __future__ import annotations

import datetime
import errno
import fnmatch
import glob
import os
import shutil
import stat
from collections import defaultdict
from collections.abc import Mapping, Sequence
from pathlib import Path
from types import MappingProxyType
from typing import Any

from nbgrader.api import Gradebook, MissingEntry, Student
from nbgrader.exchange import ExchangeError
from nbgrader.exchange.default import ExchangeCollect, ExchangeFetchFeedback, ExchangeReleaseFeedback, ExchangeSubmit
from nbgrader.utils import ignore_patterns, notebook_hash

from autograder.grades import enrollment, status, submission_times
from autograder.nbgrader_ext import settings
from autograder.nbgrader_ext.source_hooks import _workflow
from autograder.submissions import files as submission_files
from autograder.submissions import timestamps, versions
from autograder.submissions.accounts import Accounts, account_name
from autograder.submissions.student_ids import Spellings, key
from faultlab.atomic import atomic_folder, atomic_write
from faultlab.i18n import N_, _

# Beside the submitted folder: what collecting has put away.
REPLACED = "replaced"


def expected_notebooks(db_url: str, course_id: str, assignment: str) -> list[str]:
    """The names of an assignment's notebooks, as the gradebook has them; none if it does not know the assignment."""
    with Gradebook(db_url, course_id) as gradebook:
        try:
            return [n.name for n in gradebook.find_assignment(assignment).notebooks]
        except MissingEntry:
            return []


def known_students(course: Any) -> list[str]:
    """The IDs in the gradebook. `course` is nbgrader's CourseDirectory."""
    with Gradebook(course.db_url, course.course_id) as gradebook:
        return sorted(row.id for row in gradebook.db.query(Student.id))


def _course(step: Any) -> Any:
    """Return the `workflow.course.Course` that an exchange step works on."""
    course = _workflow("course.Course")(Path(step.coursedir.root))
    course.config = step.config
    return course


class Submit(ExchangeSubmit):
    """nbgrader's submit; it copies what may count for the grade, whole or not at all."""

    notebook_texts: Mapping[str, str] = MappingProxyType({})  # by file name, to submit instead of what's on disk
    can_ask = False  # whether the caller asks before replacing a teammate's work
    has_receipt = True

    def start(self) -> None:
        if not self.can_ask and (
            theirs := _workflow("enrolled").teammates_work(_course(self), self.coursedir.assignment_id)
        ):
            text = N_("To replace it, open the exercise and click Submit there, or run `faultlab submit {name}`.")
            self.fail(f"{theirs} {_(text, name=self.coursedir.assignment_id)}")
        super().start()

    def copy_files(self) -> None:
        """The work counts once it's in the exchange, even if the student's disk has no room for their own copy."""
        try:
            super().copy_files()
        except OSError as error:
            secret = Path(self.inbound_path, self.assignment_filename, submission_files.SECRET)  # written last
            is_delivered = secret.is_file() and secret.stat().st_size > 0
            if not is_delivered or error.errno not in (errno.ENOSPC, errno.EDQUOT):
                raise
            self.has_receipt = False

    def set_timestamp(self) -> None:
        """In UTC, whatever zone is configured: names such as MSK or EDT mean nothing on another machine."""
        self.timestamp = _format_time(datetime.datetime.now(datetime.UTC))

    def init_dest(self) -> None:
        accounts = Accounts(self.config)
        if not accounts.is_shared:
            super().init_dest()
            return
        # The random part of the name is all that hides a submission from other students.
        self.add_random_string = True
        student = self._submitter(accounts)
        super().init_dest()
        self.assignment_filename = "+".join([student, *self.assignment_filename.split("+")[-3:]])

    def _submitter(self, accounts: Accounts) -> str:
        """The ID to submit under. Fails if collection would reject it."""
        uid, own, wanted = os.getuid(), accounts.own_id(), self.coursedir.student_id
        is_verified = accounts.is_enforced and not accounts.is_staff(uid)
        if wanted not in ("", "*") and key(wanted) not in (key(own), key(account_name(uid))):
            is_known = accounts.is_enforced or "JUPYTERHUB_USER" in os.environ
            if is_verified or (is_known and settings.role(self.config) == "student"):
                text = N_("You can submit only as yourself ({own}), not as {other}. Submit again without --student.")
                self.fail(_(text, own=own, other=wanted))
            return str(wanted)
        if is_verified and not accounts.owns(uid, own):
            text = N_(
                "Nothing was submitted because the ID {own} doesn't belong to your account, {account}. Ask your "
                "instructor to set c.Faultlab.accounts."
            )
            self.fail(_(text, own=own, account=account_name(uid)))
        return own

    def do_copy(self, src: str, dest: str, log: Any = None) -> None:
        folder = Path(src)
        files = [p for p in submission_files.entries(folder, links=True) if p.is_file() and os.access(p, os.R_OK)]
        size, limit = sum(p.stat().st_size for p in files), 1000 * self.coursedir.max_dir_size
        if size > limit:
            text = N_(
                "{path} is {mb} MB, but submissions are limited to {limit} MB. Remove any files you don't "
                "need and submit again."
            )
            raise ExchangeError(_(text, path=src, mb=size // 1_000_000, limit=limit // 1_000_000))
        with atomic_folder(dest) as temporary:
            temporary.mkdir()
            for path in files:
                target = temporary / path.relative_to(folder)
                target.parent.mkdir(parents=True, exist_ok=True)
                shutil.copyfile(path, target)
            for name, text in self.notebook_texts.items():
                if (temporary / name).exists():
                    (temporary / name).write_bytes(text.encode())
            # nbgrader writes this afterward, but work without it would never be late.
            (temporary / submission_files.TIMESTAMP).write_text(self.timestamp, encoding="utf-8")


class Collect(ExchangeCollect):
    """nbgrader's collect; one submission that cannot be copied does not keep the others from being collected.

    `told` says by student what became of two versions of their work, and `notes` has any other warnings for staff."""

    told: Mapping[str, str] = MappingProxyType({})
    notes: Sequence[str] = ()
    chooses = True  # False if the caller runs `earlier_work.choose` itself
    # The verified time of each submission to copy, by its folder's name.
    _times: Mapping[str, datetime.datetime] = MappingProxyType({})

    def start(self) -> None:
        earlier_work, course = _workflow("earlier_work"), _course(self)
        earlier_work.restore_latest(course, self.coursedir.assignment_id)
        super().start()
        if not self.chooses:
            return
        for student, reason in earlier_work.choose(course, self.coursedir.assignment_id).items():
            self.log.warning("%s: %s", student, reason)

    def do_copy(self, src: str, dest: str, log: Any = None) -> None:
        if self.get_size(src) > 1000 * self.coursedir.max_dir_size:
            self.log.error("%s is larger than %s kB and is not copied", src, self.coursedir.max_dir_size)
            os.makedirs(dest)
            for name in (submission_files.TIMESTAMP, submission_files.SECRET):
                if os.path.isfile(os.path.join(src, name)):
                    shutil.copyfile(os.path.join(src, name), os.path.join(dest, name))
            self._correct_time(src, Path(dest))
            return
        ignored = ignore_patterns(self.coursedir.ignore, self.coursedir.include, self.coursedir.max_file_size, self.log)

        def ignore(directory: str, names: list[str]) -> list[str]:
            if directory != src and submission_files.is_environment(os.path.basename(directory), names):
                return names
            # A link may lead anywhere on this machine, a named pipe never ends.
            plain = [n for n in names if _is_plain(os.path.join(directory, n))]
            return [*set(names).difference(plain), *ignored(directory, plain)]

        # Whole or not at all: what is half there counts as collected.
        with atomic_folder(dest) as temporary:
            shutil.copytree(src, temporary, ignore=ignore)
            self._correct_time(src, temporary)

    def _correct_time(self, src: str, copy: Path) -> None:
        """Late penalties come from timestamp.txt, which the student wrote."""
        if time := self._times.get(os.path.basename(src)):
            # The copy has the student's permissions, which could keep us from writing to it or replacing it.
            self.set_perms(copy, *((0o664, 0o2775) if self.coursedir.groupshared else (0o644, 0o755)))
            atomic_write(copy / submission_files.TIMESTAMP, _format_time(time))

    def init_src(self) -> None:
        """Find each learner's latest work."""
        super().init_src()
        course = self.coursedir
        submitted = Path(course.format_path(course.submitted_directory, "*", course.assignment_id)).parents[1]
        spellings = Spellings([*known_students(course), *submission_files.students(submitted, "*")])
        received = self._received()
        sent = status._sent_with_teams(course, course.assignment_id, spellings, only=None)
        left_out = enrollment.left_out(Path(course.root, "grading"), course.assignment_id)
        self.src_records = []
        for student, theirs in sent.items():
            if key(student) in left_out or not fnmatch.fnmatchcase(key(student), key(course.student_id or "*")):
                continue
            latest = theirs[-1]
            first = versions.same_work(latest.path, theirs)[0]
            # A team's work is collected for the member who submitted it, and the others get a copy.
            if key(first.student) != key(student):
                continue
            record = {"username": student, "filename": first.path.name, "timestamp": first.time}
            # The student's folder may have a copy of anyone's work, from a team they've since left.
            self.src_records.append(record | {"latest": latest, "all": received})

    def _received(self) -> list[versions.Version]:
        accounts = Accounts(self.config)
        versions.record_arrivals(self.config, self.coursedir.assignment_id)
        notes: list[str] = []
        received = versions.received(self.config, self.coursedir.assignment_id, notes=notes)
        if accounts.is_enforced:
            self._times = {version.path.name: version.time for version in received if version.time.year > 1}
        # nbgrader's own check only warns, and doesn't know about c.Faultlab.accounts.
        if accounts.is_shared or "check_owner" not in {**self.config.ExchangeCollect, **self.config.Collect}:
            self.check_owner = False
        for folder in (accounts.inbound, accounts.inbound.with_name("feedback")) if accounts.is_enforced else ():
            if folder.is_dir() and folder.stat().st_mode & stat.S_IROTH:
                text = N_("Students can list {path} and read each other's files. Run `chmod o-r` on that folder.")
                notes.append(_(text, path=folder))
        for note in notes:
            self.log.warning("%s", note)
        self.notes = notes
        return received

    def copy_files(self) -> None:
        self.src_records = [r for r in self.src_records if self._makes_room(r)]
        super().copy_files()
        expected = expected_notebooks(self.coursedir.db_url, self.coursedir.course_id, self.coursedir.assignment_id)
        for record in self.src_records:
            submission_files.settle_names(self._folder(record), expected)

    def _folder(self, record: dict[str, Any]) -> Path:
        course = self.coursedir
        return Path(course.format_path(course.submitted_directory, record["username"], course.assignment_id))

    def _path_to_record(self, path: str) -> dict[str, Any]:
        # `init_src` replaces these records. nbgrader would stop at the first malformed name.
        return {"username": "", "filename": os.path.basename(path), "timestamp": datetime.datetime.min}

    def _makes_room(self, record: dict[str, Any]) -> bool:
        """Whether the record may be collected. nbgrader removes what it replaces, so only what the exchange still has
        is left to it. Of anything else the newer work counts, and the older is put away."""
        folder = self._folder(record)
        if not folder.is_dir() or not os.access(folder, os.R_OK | os.X_OK):
            return not folder.exists()
        for note in submission_times.convert(Path(self.coursedir.root), [folder]):
            self.log.warning("%s", note)
        here = timestamps.settle_time(folder)
        if here == record["timestamp"]:
            return True
        if any(version.time == here and _is_part(folder, version.path) for version in record["all"]):
            if self.update and here > record["timestamp"]:
                # The learner went back to earlier work, and nbgrader would only replace this with something newer.
                shutil.rmtree(folder)
            return True
        if (here is None or here < record["timestamp"]) and versions.same_work(folder, [record["latest"]]):
            return False
        # A time without a secret was written down by a person; with one, a person has changed files since.
        is_told = here is not None and not (folder / submission_files.SECRET).is_file()
        here_s = _seconds(here) if is_told else timestamps.handed_in_s(folder)
        student, place = record["username"], folder.parents[2] / REPLACED / folder.parent.name
        if here_s > _seconds(record["latest"].time):
            text = N_(
                "{student}: grading the files in {path}, which are newer than the version submitted through nbgrader."
            )
            self._tell(student, _(text, student=student, path=folder))
            return False
        kept = place / f"{folder.name}-{datetime.datetime.now():%F-%H%M%S}"
        kept.parent.mkdir(parents=True, exist_ok=True)
        folder.rename(kept)
        text = N_(
            "{student}: grading the newer version submitted through nbgrader. The older files were moved to {path}."
        )
        self._tell(student, _(text, student=student, path=kept))
        return True

    def _tell(self, student: str, text: str) -> None:
        self.log.warning("%s", text)
        self.told = {**self.told, student: text}


def _format_time(utc: datetime.datetime) -> str:
    return f"{utc:%Y-%m-%d %H:%M:%S.%f} UTC"


def _seconds(utc: datetime.datetime) -> float:
    return utc.replace(tzinfo=datetime.UTC).timestamp()


def _is_part(folder: Path, sent: Path) -> bool:
    """Whether every file in `folder` is in `sent` too, but for what `settle_names` has made."""
    made = submission_files.copies(folder)
    for path in submission_files.entries(folder):
        if not path.is_file() or (submission_files.is_notebook(path) and submission_files.is_gap(path)):
            continue
        other = sent / path.relative_to(folder)
        digest = submission_files.digest(path.read_bytes())
        if made.get(path.name) != digest and not (
            other.is_file() and submission_files.digest(other.read_bytes()) == digest
        ):
            return False
    return True


class ReleaseFeedback(ExchangeReleaseFeedback):
    """nbgrader's release of feedback, one learner after the other; those whose work did not come by the exchange do not
    keep the others from theirs."""

    def copy_files(self) -> None:
        course = self.coursedir
        place = Path(course.format_path(course.feedback_directory, "*", course.assignment_id)).parents[1]
        is_one = course.student_id and (place / course.student_id / course.assignment_id).is_dir()
        sent = defaultdict(list)
        for version in versions.received(self.config, course.assignment_id, course.student_id if is_one else None):
            sent[key(version.student)].append(version)
        for student in [course.student_id] if is_one else submission_files.students(place, course.assignment_id):
            if student != course.student_id and not fnmatch.fnmatchcase(student, course.student_id or "*"):
                continue
            folder = place / student / course.assignment_id
            if all((folder / name).is_file() for name in (submission_files.TIMESTAMP, submission_files.SECRET)):
                self.src_path = glob.escape(str(folder))
                super().copy_files()
            else:
                self.log.warning(
                    "%s didn't submit through the exchange, so send their feedback yourself: %s", student, folder
                )
            if student not in course.student_id_exclude.split(","):
                self._release_to_resubmissions(student, folder, sent[key(student)])

    def _release_to_resubmissions(self, student: str, pages: Path, sent: list[versions.Version]) -> None:
        """Unchanged work isn't collected again, but the learner looks for feedback on the latest submission."""
        course = self.coursedir
        submitted = Path(course.format_path(course.submitted_directory, student, course.assignment_id))
        time = timestamps.written_in(pages / submission_files.TIMESTAMP)
        # If the timestamps differ, these pages are about older work than what's in the submitted folder.
        if time != timestamps.written_in(submitted / submission_files.TIMESTAMP):
            return
        for version in versions.same_work(submitted, [v for v in sent if f"{v.time} UTC" != time]):
            path = version.path / submission_files.SECRET
            if path.is_file() and (secret := path.read_text(encoding="utf-8", errors="replace")):
                for page in pages.glob("*.html"):
                    name = notebook_hash(secret=secret, notebook_id=page.stem)
                    atomic_write(released := Path(self.dest_path, f"{name}.html"), page.read_bytes())
                    released.chmod(0o644)  # whatever the umask


class FetchFeedback(ExchangeFetchFeedback):
    """nbgrader's fetch of feedback, with each page written completely or not at all."""

    def do_copy(self, src: str, dest: str, log: Any = None) -> None:
        for notebook, timestamp, page in self.feedback_files:
            target = Path(dest, timestamp, f"{notebook}.html")
            target.parent.mkdir(parents=True, exist_ok=True)
            atomic_write(target, Path(page).read_bytes())
            self.log.info("Fetched feedback: %s", target)


def _is_plain(path: str) -> bool:
    return not os.path.islink(path) and (os.path.isfile(path) or os.path.isdir(path))
