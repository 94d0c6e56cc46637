"""The Jupyter server extension behind *Grade Written Answers*, a view that grades a class one question at a time.

The front end is `faultlab/lab/faultlab-grading`.
"""

from typing import Any


def _jupyter_server_extension_points() -> list[dict[str, str]]:
    return [{"module": __name__}]


def _load_jupyter_server_extension(server: Any) -> None:
    from autograder.manual_grading import handlers

    handlers.install(server)
