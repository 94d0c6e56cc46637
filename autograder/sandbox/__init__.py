"""The sandbox: runs a learner's code in an isolated process that communicates over a pair of pipes.

The code is treated as hostile, although it's far more often just an endless loop. The rules:

1. The judge, the gradebook, hidden checks, and other submissions aren't in the sandbox at all.
2. The pipes are the only channel out, and carry one JSON message per line. A line that's too long, too deeply nested,
   or invalid kills the sandboxed process, not the judge.
3. CPU time, wall time, memory, tasks, files, disk space, and output are all limited (see `REASONS`).
4. Closing a sandbox kills every process in it, including daemons. So does the judge's death.
5. Nothing runs without a sandbox unless the caller explicitly allows it.

There are three backends. "bubblewrap" uses namespaces, so the host's files, processes, and network aren't visible.
"landlock" shares the host's namespaces, but the kernel denies access. "none" applies only the resource limits, so
it isolates nothing (rules 1 and 2) and has gaps in rule 4. `describe` lists what each one can and can't stop.
"""

from autograder.sandbox.backends import (
    DESCRIPTIONS,
    Description,
    NoSandbox,
    Probe,
    available,
    caution,
    choose,
    describe,
    probe,
)
from autograder.sandbox.box import BUBBLEWRAP, HASH_SEED, LANDLOCK, NONE, Sandbox
from autograder.sandbox.cells import CellResult, run_cell
from autograder.sandbox.process import REASONS, Limits, ProcessEnded, SandboxedProcess

__all__ = [
    "BUBBLEWRAP",
    "DESCRIPTIONS",
    "HASH_SEED",
    "LANDLOCK",
    "NONE",
    "REASONS",
    "CellResult",
    "Description",
    "Limits",
    "NoSandbox",
    "Probe",
    "ProcessEnded",
    "Sandbox",
    "SandboxedProcess",
    "available",
    "caution",
    "choose",
    "describe",
    "probe",
    "run_cell",
]
