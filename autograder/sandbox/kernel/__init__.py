"""What the worker offers in place of a Jupyter kernel: an IPython shell, magics, shell commands, and figures.

This package runs inside the sandbox, so it can't import the rest of the grader.
For the same reason, import names from its modules: `from autograder.sandbox.kernel import magics` fails there.
The modules load on first use: a notebook of plain Python pays for none of them.
"""

import sys

MATPLOTLIB_BACKEND = f"module://{__name__}.figures"
NOTES_MAX, NOTE_CHARS_MAX = 20, 200


def close_figures() -> None:
    """Close pyplot's figures at the end of a cell, as Jupyter does unless the learner chose another backend."""
    pyplot = sys.modules.get("matplotlib.pyplot")
    if pyplot is not None and pyplot.get_backend() == MATPLOTLIB_BACKEND:
        pyplot.close("all")
