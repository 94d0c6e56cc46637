"""The sandbox: a learner's code runs here, alone, and answers over a pipe.

What runs inside is hostile until proven otherwise, because now and then it is, and more often it is an endless
loop. The rules:

1. The judge, the gradebook, hidden checks and other submissions are not inside: not hidden from the code, but absent.
2. Two pipes are the only way out. Messages are JSON, one a line; a line that is too long, too deep or no JSON ends
   the process, not the judge.
3. Everything is bounded: processor time, wall time, memory, tasks, files, disk, output. What ended a process is
   said in one of `REASONS`.
4. Ending a sandbox ends every process in it, daemons included; and a judge that dies takes its sandboxes along.
5. Without a sandbox nothing runs, unless the caller says in so many words that it may.

Backends: "bubblewrap" (own namespaces: the host's files, processes and network do not exist inside), "landlock"
(the host is there, the kernel refuses access to it), "none" (limits only). What each stops, and what it cannot, is
data: `describe`.

>>> box = choose()
>>> with box.start_worker() as worker:
...     worker.send({"op": "run_cell", "id": "a", "source": "1 + 1"})
...     worker.receive(10)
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
from autograder.sandbox.box import OTHER_TASKS as OTHER_TASKS  # re-exported for compatibility
from autograder.sandbox.box import UIDS as UIDS  # re-exported for compatibility
from autograder.sandbox.cells import CellResult, run_cell
from autograder.sandbox.process import REASONS, Limits, ProcessEnded, SandboxedProcess
from faultlab._compat import retired_names

__getattr__ = retired_names(__name__)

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
    "NotebookRun",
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
    "run_notebook_cells",
]
