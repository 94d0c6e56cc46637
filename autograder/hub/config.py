"""JupyterHub's settings for a class: a server for each student, one that the staff share, and scheduled releases."""

import os
import re
import shutil
import sqlite3
import sys
from contextlib import closing
from pathlib import Path
from typing import Any
from urllib.parse import quote

from autograder.hub import accounts, address, login, places, spawner
from faultlab.i18n import LANGUAGES
from faultlab.live import conda

SERVICE = "grading"
PROXY = "configurable-http-proxy"
# Generous, because a whole class logs in at the same time.
START_TIMEOUT_S = 300
# In a student's private /tmp, so that their server starts even when /home is full. If IPython's folder exists at that
# point, Jupyter tries to migrate its settings, and crashes if it can't write.
SCRATCH_FOLDERS = {"JUPYTER_RUNTIME_DIR": "/tmp/jupyter", "IPYTHONDIR": "/tmp/ipython"}


def configure(c: Any, *, language: str = "en", grading_port: int = 9999) -> None:
    """Add the course to the JupyterHub configuration `c`. Settings that follow the call override these."""
    if language not in LANGUAGES:
        raise ValueError(f"language must be one of {', '.join(LANGUAGES)}, but it's {language!r}")
    staff = accounts.members(places.STAFF_GROUP)

    c.JupyterHub.bind_url = "http://127.0.0.1:8000"
    c.JupyterHub.subdomain_host = address.stored()
    # Otherwise, a student's page could set cookies for the names of the hub and the staff.
    c.JupyterHub.cookie_host_prefix_enabled = True
    c.JupyterHub.db_url = f"sqlite:///{places.HUB_DATABASE}"
    c.JupyterHub.cookie_secret_file = str(places.HUB_STATE / "cookie_secret")
    c.ConfigurableHTTPProxy.pid_file = str(places.PROXY_PID)
    # A student could take a port while the proxy restarts.
    c.ConfigurableHTTPProxy.api_url = "http+unix://" + quote(str(places.HUB_STATE / "proxy.sock"), safe="")
    c.ConfigurableHTTPProxy.command = proxy_command()
    c.JupyterHub.setdefault("authenticator_class", login.authenticator_class())
    c.LocalAuthenticator.allowed_groups = {places.STAFF_GROUP, places.STUDENT_GROUP}
    # Groups are checked only at login. Blocking also disables the tokens and cookies that a user already has.
    c.Authenticator.blocked_users = _known_users() - {*staff, *accounts.members(places.STUDENT_GROUP)}

    c.JupyterHub.spawner_class = spawner.spawner_class(grading_port)
    c.SystemdSpawner.unit_extra_properties = dict(spawner.UNIT_PROPERTIES)
    c.Spawner.mem_limit = spawner.MEMORY_LIMIT
    c.Spawner.disable_user_config = True
    c.Spawner.cmd = start_command("student")
    c.Spawner.environment = {**_lab_environment("student", language), **SCRATCH_FOLDERS}
    c.Spawner.default_url = f"/lab/tree/course/{language}/index.ipynb"
    c.Spawner.http_timeout = c.Spawner.start_timeout = START_TIMEOUT_S

    as_grader = {"user": places.GRADER, "cwd": "/"}
    c.JupyterHub.services = [
        {
            "name": SERVICE,
            "url": f"http://127.0.0.1:{grading_port}",
            "command": start_command("staff"),
            "environment": {
                **_lab_environment("staff", language),
                "JUPYTERHUB_DEFAULT_URL": "/lab?formgrader=true",
                # JupyterHub passes this setting on to users' servers, but not to services.
                "JUPYTERHUB_COOKIE_HOST_PREFIX_ENABLED": "1",
            },
            "oauth_no_confirm": True,
            "timeout": START_TIMEOUT_S,
            **as_grader,
        },
        {"name": "releases", "command": start_command("releases"), "environment": environment(language), **as_grader},
    ]
    c.JupyterHub.load_roles = [{"name": "staff", "users": staff, "scopes": [f"access:services!service={SERVICE}"]}]

    def landing_page(handler: Any) -> str | None:
        user = handler.current_user
        if not user or user.name not in staff:
            return None
        # The staff share a server, but each has a workspace, so that they don't get each other's tabs.
        workspace = re.sub(r"[^A-Za-z0-9_-]", "_", user.name)
        service = handler.services[SERVICE]
        return f"{service.host}{service.prefix}lab/workspaces/{workspace}?formgrader=true"

    c.JupyterHub.default_url = landing_page


def _known_users() -> set[str]:
    """Return everyone whom the hub has ever let in."""
    with closing(sqlite3.connect(places.HUB_DATABASE)) as database:
        if not database.execute("PRAGMA table_info(users)").fetchall():  # the hub's first start
            return set()
        return {name for (name,) in database.execute("SELECT name FROM users")}


def start_command(role: str) -> list[str]:
    # Without -P, a file in the user's home could shadow a module and keep their server from starting.
    return [sys.executable, "-P", "-m", "autograder.hub.start", role]


def proxy_command() -> list[str]:
    """Return the command for JupyterHub's proxy. If none is installed, download conda-forge's build first."""
    if installed := shutil.which(PROXY):
        return [installed]
    folder = conda.install(PROXY, [f"{PROXY} >=5.2,<6"])
    return [str(folder / "node"), str(folder / PROXY)]


def environment(language: str) -> dict[str, str]:
    return {
        "PATH": os.pathsep.join((str(places.BIN), "/usr/local/bin", "/usr/bin", "/bin")),
        "LANG": "C.UTF-8",
        "FAULTLAB_LANGUAGE": language,
        # Everyone shares root's copies of PostgreSQL, etcd, and Valkey.
        "FAULTLAB_PROGRAMS": str(conda.cache_folder()),
    }


def _lab_environment(role: str, language: str) -> dict[str, str]:
    return {
        **environment(language),
        "JUPYTER_CONFIG_PATH": str(Path(__file__).with_name(role)),
        # Browsers drop a host-prefixed cookie that isn't marked secure, which Jupyter does only if it sees HTTPS.
        "JUPYTERHUB_COOKIE_OPTIONS": '{"secure": true}',
    }
