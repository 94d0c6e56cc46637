"""The two kinds of client, a command and a Python callable. Either way, a call is a process that's given a URL."""

import json
import os
import pickle
import re
import shlex
import shutil
import signal
import sys
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any, NamedTuple

from faultlab.formatting import brief, shorten
from faultlab.i18n import _
from faultlab.live.client_review.options import ClientReviewError

PLACEHOLDER = "{url}"
FUNCTION_NAME = re.compile(r"(?P<module>[\w.]+|.+\.py):(?P<attribute>[\w.]+)")
WORKER = Path(__file__).with_name("worker.py")

type ClientSpec = Callable[..., Any] | str | Sequence[str | os.PathLike[str]]


class Failure(NamedTuple):
    """How a call failed. `detail` may quote the client's secrets, so it's only for a message that stops the run."""

    summary: str = ""
    detail: str = ""


@dataclass(frozen=True)
class Command:
    arguments: list[str]

    @property
    def name(self) -> str:
        return Path(self.arguments[0]).name  # The arguments may include a token.

    def command_line(self, url: str, _calls: int, _log: Path) -> list[str]:
        return [argument.replace(PLACEHOLDER, url) for argument in self.arguments]

    def failure(self, status: int, log: Path) -> Failure:
        return _exit_failure(status, log) if status else Failure()


@dataclass(frozen=True)
class Function:
    name: str
    python: str
    job: Path

    def command_line(self, url: str, calls: int, log: Path) -> list[str]:
        return [self.python, str(WORKER), str(self.job), url, str(calls), str(log.with_suffix(".json"))]

    def failure(self, status: int, log: Path) -> Failure:
        """Raises ClientReviewError if the worker couldn't call the function."""
        if not log.with_suffix(".json").exists():
            return _exit_failure(status, log)
        outcome = _Outcome(**json.loads(log.with_suffix(".json").read_text("utf-8")))
        error = _one_line(f"{outcome.name}: {outcome.detail}".removesuffix(": "))
        if outcome.problem and outcome.rejected_hosts:
            error = _("it tried to connect to {host}, which Faultlab blocked", host=outcome.rejected_hosts[0])
        match outcome.problem:
            case "load":
                message = _(
                    "Couldn't load {name} with {python}: {error}", name=self.name, python=self.python, error=error
                )
            case "not_callable":
                message = _("{name} is a {type}, not a function.", name=self.name, type=outcome.name)
            case "signature":
                message = _(
                    "{name} must take the URL as its only argument, but it takes ({parameters}). Wrap it in a function "
                    "that does, so that it can't call a real server.",
                    name=self.name,
                    parameters=outcome.detail,
                )
            case _:
                return Failure(outcome.name, error)
        raise ClientReviewError(message)


@dataclass(frozen=True)
class _Outcome:
    """What worker.py reports."""

    problem: str
    name: str
    detail: str
    rejected_hosts: list[str]


type Client = Command | Function


def prepare(client: ClientSpec, python: str, folder: Path) -> Client:
    """Check `client` without running it. A function that's given by name is imported with the interpreter `python`."""
    job = folder / "job"
    if callable(client):
        name = name_of(client)
        job.write_bytes(pickle.dumps((list(map(os.path.abspath, sys.path)), _pickled(client, name))))
        return Function(name, sys.executable, job)
    arguments = _arguments(client)
    if any(PLACEHOLDER in argument for argument in arguments):
        _require_program(arguments[0])
        return Command(arguments)
    match = FUNCTION_NAME.fullmatch(arguments[0]) if len(arguments) == 1 else None
    if match is None:
        raise ClientReviewError(
            _(
                "The client must be a function, such as shop.payments:charge, or a command that contains "
                "{placeholder}, so that it calls the test server and not a real one.",
                placeholder=PLACEHOLDER,
            )
        )
    module, folders = match["module"], [os.getcwd()]
    if module.endswith(".py"):
        module, folders = _module_of(Path(module).absolute(), folders)
    # Protocol 4, because the client's environment may have an older Python.
    job.write_bytes(pickle.dumps((folders, f"{module}:{match['attribute']}"), protocol=4))
    return Function(arguments[0], python, job)


def name_of(function: object) -> str:
    return getattr(function, "__name__", type(function).__name__)


def _arguments(client: object) -> list[str]:
    if isinstance(client, str):
        client = [client]
    if not isinstance(client, list | tuple) or not all(isinstance(part, str | os.PathLike) for part in client):
        raise ClientReviewError(_("The client must be a function or a command, not {value}.", value=brief(client)))
    arguments = list(map(os.fspath, client))
    if len(arguments) != 1 or PLACEHOLDER not in arguments[0]:
        return arguments
    try:
        return shlex.split(arguments[0])
    except ValueError:
        raise ClientReviewError(_("The command has a quotation mark that isn't closed.")) from None


def _require_program(name: str) -> None:
    if shutil.which(name):
        return
    if os.path.isfile(name):
        raise ClientReviewError(_("Can't run {name} directly. Put its interpreter before it.", name=repr(name)))
    raise ClientReviewError(_("Couldn't find a program named {name}.", name=repr(name)))


def _module_of(file: Path, folders: list[str]) -> tuple[str, list[str]]:
    """Return a file's module name, including its packages, and the folders to import it from."""
    if not file.is_file():
        raise ClientReviewError(_("Couldn't find the file {path}.", path=file))
    root = next(folder for folder in file.parents if not (folder / "__init__.py").exists())
    return ".".join(file.relative_to(root).with_suffix("").parts), [str(root), *folders]


def _pickled(client: object, name: str) -> bytes:
    from faultlab.live.client_review.copying import pickled

    try:
        return pickled(client)
    except Exception as error:
        raise ClientReviewError(
            _(
                "Couldn't copy {name} to another process ({error}). Create that object inside the function, or put "
                'the function in a module and pass its name, as in "shop.payments:charge".',
                name=name,
                error=_one_line(str(error)),
            )
        ) from error


def _exit_failure(status: int, log: Path) -> Failure:
    summary = _("exit status {status}", status=status) if status >= 0 else str(signal.strsignal(-status))
    output = _last_output(log)
    return Failure(summary, f"{summary}: {output}" if output else summary)


def _last_output(log: Path) -> str:
    if not log.exists():
        return ""
    with log.open("rb") as file:
        file.seek(max(0, log.stat().st_size - 300))
        return " ".join(file.read().decode(errors="replace").split())


def _one_line(text: str) -> str:
    return shorten(" ".join(text.split()), 300)
