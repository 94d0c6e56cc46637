"""`faultlab serve`, which runs the learner's key-value store as real processes."""

import contextlib
import os
import signal
from collections.abc import Iterator
from functools import partial
from pathlib import Path
from typing import BinaryIO

import click

from autograder.cli.common import command, echo
from autograder.workflow.course import CourseError
from faultlab.errors import FaultlabError
from faultlab.i18n import N_, _, number
from faultlab.sim.node import Factory

NODE_NAMES = "ABCDEFGHI"
DEFAULT_NODES = 3
_ELECTION_TIMEOUT_MIN_S, _ELECTION_TIMEOUT_MAX_S = 0.01, 60


@command(
    N_(
        "Run your Raft as a real cluster that speaks the Redis protocol.\n\nFILE is a notebook or a Python file, and "
        "defaults to your copy of exercise 3.5. Each node is a process with its own port on 127.0.0.1. Set a key with "
        "redis-cli, kill the leader, and read the key from another node. Killed nodes restart after a few seconds. "
        "Press Ctrl-C to stop."
    )
)
@click.argument("file", required=False)
@click.option("--class", "name", metavar="NAME", help=N_("Node class to run (default: Raft)."))
@click.option("--reference", is_flag=True, help=N_("Run the reference Raft instead of yours."))
@click.option("--nodes", type=click.IntRange(1, len(NODE_NAMES)), help=N_("Number of nodes (default: 3)."))
@click.option(
    "--port",
    type=click.IntRange(1, 65535),
    help=N_("Port of the first node. The others use the ports after it (default: any free ports)."),
)
@click.option(
    "--data",
    type=click.Path(path_type=Path),
    metavar="DIR",
    help=N_("Keep the data in this folder between runs (default: discard it)."),
)
@click.option(
    "--election-timeout",
    metavar="SECONDS",
    help=N_("Shortest election timeout (default: 0.15). Heartbeats and all other timers are scaled to match."),
)
@click.option("--maelstrom", is_flag=True, help=N_("Run one node on stdin and stdout for Maelstrom's lin-kv workload."))
def serve(
    file: str | None,
    name: str | None,
    reference: bool,
    nodes: int | None,
    port: int | None,
    data: Path | None,
    maelstrom: bool,
    election_timeout: str | None = None,
) -> None:
    if reference and (file or name):
        raise click.UsageError(_("--reference can't be combined with FILE or --class."))
    if maelstrom and (nodes or port):
        raise click.UsageError(_("--maelstrom can't be combined with --nodes or --port."))
    timeout_s = None if election_timeout is None else _parse_election_timeout(election_timeout)
    if os.name != "posix":
        raise CourseError(_("This command needs Linux or macOS. On Windows, run it in WSL."))
    from autograder.workflow.serving import loading
    from faultlab.live.nodes.maelstrom import claim_standard_streams

    # Reserve stdout for Maelstrom's messages before loading the class, whose code may print.
    streams = claim_standard_streams() if maelstrom else None
    try:
        loaded = loading.load_reference() if reference else loading.load_class(loading.find_source(file), name)
        with _until_stopped():
            if streams:
                _run_for_maelstrom(loaded.node_class, streams, data, timeout_s)
            else:
                from autograder.workflow.serving.supervisor import supervise

                supervise(loaded, NODE_NAMES[: nodes or DEFAULT_NODES], port, data, echo, timeout_s)
    except FaultlabError as error:
        raise CourseError(str(error)) from error
    except OSError as error:
        # Other commands leave this to `describe_error`, which needs a course folder.
        raise CourseError(f"{error.filename}: {error.strerror}" if error.filename else str(error)) from error


def _parse_election_timeout(text: str) -> float:
    with contextlib.suppress(ValueError):
        seconds = float(text.replace(",", "."))
        if _ELECTION_TIMEOUT_MIN_S <= seconds <= _ELECTION_TIMEOUT_MAX_S:
            return seconds
    message = N_("--election-timeout must be a number of seconds from {low} to {high}, not {value}.")
    low = number(_ELECTION_TIMEOUT_MIN_S, 2)
    raise CourseError(_(message, low=low, high=_ELECTION_TIMEOUT_MAX_S, value=repr(text)))


def _run_for_maelstrom(
    factory: Factory, streams: tuple[BinaryIO, BinaryIO], data: Path | None, election_timeout_s: float | None
) -> None:
    import asyncio

    from faultlab.live.nodes.adapters import ScaledTimers
    from faultlab.live.nodes.maelstrom import TIMEOUT_S, MaelstromNode

    if election_timeout_s is not None:
        factory = partial(ScaledTimers, factory, election_timeout_s)
    stdin, stdout = streams
    node = MaelstromNode(factory, stdout, data)
    # A network that needs a longer election timeout also needs longer for a forwarded request's two round trips.
    node._timeout_s = max(TIMEOUT_S, 2 * (election_timeout_s or 0))
    asyncio.run(node.run(stdin))


@contextlib.contextmanager
def _until_stopped() -> Iterator[None]:
    """Make Ctrl-C and SIGTERM leave the block normally, even in a background job, which starts with SIGINT ignored."""
    previous = {signum: signal.signal(signum, signal.default_int_handler) for signum in (signal.SIGINT, signal.SIGTERM)}
    try:
        with contextlib.suppress(KeyboardInterrupt):
            yield
    finally:
        for signum, handler in previous.items():
            signal.signal(signum, handler)
