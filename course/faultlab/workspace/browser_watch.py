"""Notices that JupyterLab has started in a browser without the course's front end, as after a JavaScript error."""

from typing import Any

from faultlab.i18n import _
from faultlab.workspace import terminal

WAIT_S = 30
# JupyterLab requests the first as it starts, and our front end requests the second as soon as it's active.
LAB_ROUTE, OWN_ROUTE = "/lab/api/settings", "/faultlab/learner/"


class BrowserWatch:
    """Prints one warning if no request from our front end follows JupyterLab's first."""

    def __init__(self, server: Any) -> None:
        self._loop = server.io_loop
        self._is_waiting = self._is_active = False
        # Tornado calls this function after every request.
        self._log_request = server.web_app.settings["log_function"]
        server.web_app.settings["log_function"] = self._on_request

    def _on_request(self, handler: Any) -> None:
        self._log_request(handler)
        if OWN_ROUTE in handler.request.path:
            self._is_active = True
        elif LAB_ROUTE in handler.request.path and handler.get_status() == 200 and not self._is_waiting:
            self._is_waiting = True
            self._loop.call_later(WAIT_S, self._warn_unless_active)

    def _warn_unless_active(self) -> None:
        if not self._is_active:
            problem = _(
                "JupyterLab is open in a browser, but the extension faultlab hasn't started there. Reload the page or "
                "try another browser. The browser's developer console has the error."
            )
            terminal.print_problems([problem])
