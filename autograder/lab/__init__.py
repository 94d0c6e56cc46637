"""The Jupyter server extension behind the home screen, the *Check and grade* button, and the results sidebar.

The front end is `faultlab/lab/faultlab`.
"""

from typing import Any

Json = dict[str, Any]


def _jupyter_server_extension_points() -> list[dict[str, str]]:
    return [{"module": __name__}]


def _load_jupyter_server_extension(server: Any) -> None:
    from autograder.lab import handlers

    handlers.install(server)
