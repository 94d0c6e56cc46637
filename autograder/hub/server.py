"""Root's part of setting up a class server. Every step is safe to repeat, and existing configuration files are kept."""

import os
import shlex
import shutil
import stat
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

from autograder.hub import accounts, address, config, places
from autograder.workflow.course import CourseError
from faultlab.atomic import atomic_folder, atomic_write
from faultlab.i18n import N_, _, language, ngettext
from faultlab.workspace import material

STAFF_MATERIAL = ("course/en", "course/ru", "exercises", "solutions", "autograder/calibration/answers")
HUB_CONFIG = """\
from autograder.hub import configure

c = get_config()
configure(c, language="{language}")

# Users log in with their passwords on this machine. To use another authenticator, set it here.

# The hub listens on http://127.0.0.1:8000. To open it to the class, put it behind an HTTPS reverse proxy, or set:
# c.JupyterHub.bind_url = "https://:443"
# c.JupyterHub.ssl_cert = "/etc/letsencrypt/live/hub.example.edu/fullchain.pem"
# c.JupyterHub.ssl_key = "/etc/letsencrypt/live/hub.example.edu/privkey.pem"
"""
UNIT = """\
[Unit]
Description=JupyterHub for Faultlab
After=network.target

[Service]
ExecStart={command}
WorkingDirectory={state}
Restart=on-failure
# Let the hub stop its proxy and its users' servers in order.
KillMode=mixed
# One student's kernel running out of memory shouldn't stop the hub.
OOMPolicy=continue

[Install]
WantedBy=multi-user.target
"""
UNIT_RELOAD = """\
[Service]
# The hub replaces a proxy that exits, and the new one reads the certificate again. Everyone's servers keep running.
ExecReload=/bin/sh -c 'kill $$(cat {proxy_pid})'
"""


def set_up(source: Path, staff: list[str], students: list[str], url: str | None) -> Iterator[str]:
    """Prepare this machine from the clone `source`, and yield a line about each step."""
    _check_prerequisites(source, staff)
    url = url or address.stored()
    _check_disks()
    os.umask(0o022)  # students must be able to read the shared configuration and programs
    accounts.set_up_grader()
    yield from _write_configuration()
    atomic_write(places.ADDRESS, f"{url}\n")
    if material.is_clone(source):
        yield from _copy_staff_material(source)
    created = accounts.enroll(staff, places.STAFF_GROUP) + accounts.enroll(students, places.STUDENT_GROUP)
    if created:
        yield ngettext(
            "Created {n} account. Its password is in {path}.",
            "Created {n} accounts. Their passwords are in {path}.",
            len(created),
            path=places.PASSWORDS,
        )
    yield _("Preparing the staff folder.")
    _prepare_staff_folder(students)
    yield _("Installing the proxy, PostgreSQL, etcd, and Valkey for all users.")
    config.proxy_command()  # installs the proxy if it's missing
    if subprocess.run([sys.executable, "-P", "-m", "faultlab.live.programs"], stdout=subprocess.DEVNULL).returncode:
        yield _("Warning: some labs won't run without these servers. Fix the problem and run this command again.")
    text = N_(
        "Done. Next steps:\n"
        "1. Unless this is a trial, set the hub's TLS certificate in {config}.\n"
        "2. Run `systemctl enable --now {unit}`. If the hub is already running and you changed the staff or the "
        "configuration, run `systemctl restart {unit}`.\n"
        "3. Log in at {url} as a staff member. Set the release dates in course.toml, or release an assignment in "
        "Formgrader."
    )
    yield _(text, config=places.HUB_CONFIG, unit=places.UNIT.stem, url=url)


def _check_prerequisites(source: Path, staff: list[str]) -> None:
    if sys.platform != "linux" or os.geteuid() != 0:
        text = N_("Setting up a hub requires root on Linux. Run this command with sudo.")
    elif material.CLONE or (material.INSTALLED / "solutions").is_dir() or not (places.BIN / "jupyterhub").exists():
        text = N_(
            "A hub needs an installation with JupyterHub and without solutions. In your clone, run `python3 "
            "install.py --hub /opt/faultlab`, and then use /opt/faultlab/bin/faultlab."
        )
    elif not all(_is_world_readable(Path(path)) for path in (sys.executable, sys.prefix, sys.base_prefix)):
        text = N_("Students can't run {python}. Install the course and Python outside of any private folder.")
    elif not all(shutil.which(program, path=accounts.system_path()) for program in ("systemd-run", "nft")):
        text = N_("A hub needs systemd and nftables to keep students apart. Run `apt install nftables`.")
    elif not material.is_clone(source) and not material.STAFF_COPY.is_dir():
        text = N_("{source} isn't a clone of the course. Run this command in your clone, which has the solutions.")
    elif not staff and not places.HUB_CONFIG.exists():
        text = N_("Name at least one staff member with --staff.")
    else:
        return
    raise CourseError(_(text, source=source, python=sys.executable))


def _check_disks() -> None:
    """Require that students can't fill the disk that submitting, grading, and logging in write to."""
    for path in (places.EXCHANGE, places.GRADER_HOME, places.HUB_STATE):
        existing = next(folder for folder in (path, *path.parents) if folder.exists())
        if existing.stat().st_dev == places.HOMES.stat().st_dev:
            text = N_(
                "{homes} shares a disk with {path}, so one student's files could stop the class from submitting. "
                "Give {homes} its own file system, as docs/jupyterhub.md shows."
            )
            raise CourseError(_(text, homes=places.HOMES, path=path))


def _is_world_readable(path: Path) -> bool:
    path = path.resolve()
    is_readable = bool(path.stat().st_mode & stat.S_IROTH)
    return is_readable and all(parent.stat().st_mode & stat.S_IXOTH for parent in path.parents)


def _write_configuration() -> Iterator[str]:
    places.HUB_STATE.mkdir(mode=0o700, parents=True, exist_ok=True)
    command = shlex.join([str(places.BIN / "jupyterhub"), "-f", str(places.HUB_CONFIG)])
    files = {
        places.HUB_CONFIG: HUB_CONFIG.format(language=language()),
        places.UNIT: UNIT.format(command=command, state=places.HUB_STATE),
        places.UNIT_RELOAD: UNIT_RELOAD.format(proxy_pid=places.PROXY_PID),
        places.NBGRADER_CONFIG: f'c = get_config()\nc.Exchange.root = "{places.EXCHANGE}"\n',
    }
    for path, text in files.items():
        if not path.exists():
            path.parent.mkdir(parents=True, exist_ok=True)
            atomic_write(path, text)
            yield _("Created {path}.", path=path)
    if not places.EXCHANGE.exists():
        places.EXCHANGE.mkdir(parents=True)
        # nbgrader requires a world-writable root. The sticky bit keeps students from renaming a course's folder.
        places.EXCHANGE.chmod(0o1777)


def _copy_staff_material(source: Path) -> Iterator[str]:
    with atomic_folder(material.STAFF_COPY) as copy:
        copy.mkdir(mode=0o750)
        shutil.chown(copy, group=accounts.entry(places.GRADER).pw_gid)
        for name in STAFF_MATERIAL:
            shutil.copytree(source / name, copy / name, ignore=shutil.ignore_patterns("__pycache__", ".*"))
        # The clone's own permissions may shut out the grader.
        for path in copy.rglob("*"):
            path.chmod(0o755 if path.is_dir() else 0o644)
        shutil.rmtree(material.STAFF_COPY, ignore_errors=True)  # the new copy takes its place when the block ends
    if any(_is_world_readable(path) for path in (source / "solutions", *source.glob(".git"))):
        yield _("Warning: students can read the solutions in your clone. Run `chmod 700 {path}`.", path=source)


def _prepare_staff_folder(students: list[str]) -> None:
    grader = accounts.entry(places.GRADER)
    result = subprocess.run(
        [sys.executable, "-P", "-m", "autograder.hub.staff_folder", *students],
        user=grader.pw_uid,
        group=grader.pw_gid,
        extra_groups=[],
        cwd="/",
        env={**config.environment(language()), "HOME": grader.pw_dir, "USER": places.GRADER},
        # Staff can run code as the grader, so keep that account away from root's terminal.
        stdin=subprocess.DEVNULL,
        start_new_session=True,
    )
    if result.returncode:
        raise CourseError(_("Couldn't prepare the staff folder. Fix the problem above and run this command again."))
