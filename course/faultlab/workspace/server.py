"""The process that `faultlab lab` starts: JupyterLab, plus the jobs that a server extension can't do.

It fixes how Jupyter finds its extensions, reports any of ours that didn't load, and prints the address regardless.
"""

import os
import sys
from pathlib import Path

from faultlab.workspace import globs, terminal
from faultlab.workspace.browser_watch import BrowserWatch
from faultlab.workspace.extension_problems import ExtensionProblems


def main() -> None:
    folders = [Path(sys.prefix), Path(__file__).parent]
    globs.escape_names_in_this_process({*folders, *(folder.resolve() for folder in folders)})

    from jupyterlab.labapp import LabApp

    is_quiet = terminal.QUIET_OPTION in sys.argv
    problems = ExtensionProblems(hide_tracebacks=is_quiet)

    # Jupyter's log and configuration go by the name of the class.
    class ServerApp(LabApp.serverapp_class):  # type: ignore[misc]
        def init_server_extensions(self) -> None:
            self.log.addFilter(problems)
            if os.name != "nt":
                # When its output is redirected, Jupyter starts a login shell, which drops `faultlab` from PATH.
                self.terminado_settings.setdefault("shell_command", [os.environ.get("SHELL") or "sh"])
            super().init_server_extensions()

        def start_app(self) -> None:
            if is_quiet:
                terminal.hide_routine_messages(self)
            # Our extensions need no build, and the check would run Node.js on every page load.
            self.web_app.settings.setdefault("page_config_data", {})["buildCheck"] = False
            super().start_app()
            # A timer runs after the startup callbacks, so the server is listening by then.
            self.io_loop.call_later(0, self.announce)

        def announce(self) -> None:
            try:
                if found := problems.find(self):
                    terminal.print_problems(found)
                else:
                    BrowserWatch(self)
            finally:
                terminal.print_address(self)

    LabApp.serverapp_class = ServerApp
    LabApp.launch_instance()


if __name__ == "__main__":
    main()
