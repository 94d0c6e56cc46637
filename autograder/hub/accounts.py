"""Unix accounts for the class. The exchange identifies a submission by its owner, so everyone needs their own."""

import os
import re
import secrets
import subprocess
from collections.abc import Iterable
from functools import partial
from pathlib import Path
from typing import Any

from autograder.hub import places
from autograder.workflow.course import CourseError
from faultlab.i18n import N_, _

# The usernames that useradd, JupyterHub, and nbgrader all accept.
USERNAME = re.compile(r"[a-z][a-z0-9._-]{0,31}")
FIRST_REGULAR_UID = 1000


def read_usernames(path: Path) -> list[str]:
    lines = path.read_text(encoding="utf-8-sig", errors="replace").split("\n")
    usernames = []
    for number, line in enumerate(lines, 1):
        # A comment's "#" needs a space or a line boundary next to it, so `ann#2` is an invalid name rather than `ann`.
        if name := re.split(r"(?<!\S)#|#(?!\S)", line)[0].strip():
            usernames.append(username(name, where=f"{path}:{number}"))
    return list(dict.fromkeys(usernames))


def username(text: str, where: str) -> str:
    """Validate a username and convert it to lowercase, because JupyterHub's usernames are lowercase."""
    name = text.lower()
    if not (text.isascii() and USERNAME.fullmatch(name)):
        message = N_(
            "{where}: {name} isn't a valid username. Start with a letter, and use at most 32 Latin letters, digits, "
            "dots, hyphens, and underscores."
        )
    elif name in (places.GRADER, "nobody") or (entry(name) and entry(name).pw_uid < FIRST_REGULAR_UID):
        message = N_("{where}: {name} is a system account. Choose another username.")
    else:
        return name
    raise CourseError(_(message, where=where, name=repr(text[:60])))


def entry(name: str) -> Any:
    import pwd  # Windows lacks `pwd` and `grp`

    try:
        return pwd.getpwnam(name)
    except KeyError:
        return None


def members(group: str) -> list[str]:
    import grp

    try:
        return sorted(grp.getgrnam(group).gr_mem)
    except KeyError:
        raise CourseError(_("The group {name} doesn't exist. Run `faultlab setup-hub` first.", name=group)) from None


def create(name: str, *options: str) -> None:
    """Create an account that has no password and a home folder that only its owner can open."""
    run("useradd", "--create-home", "--key", "HOME_MODE=0700", *options, name)


def set_up_grader() -> None:
    """Create the staff's account, or move its home out of /home, where releases before 0.6.0 put it."""
    home, old_home = places.GRADER_HOME, places.HOMES / places.GRADER
    if not entry(places.GRADER):
        create(places.GRADER, "--home-dir", str(home), "--shell", "/bin/bash")
    elif Path(entry(places.GRADER).pw_dir) == old_home:
        # usermod would switch the account to an existing folder, and leave the gradebook behind.
        if os.path.lexists(home):
            raise CourseError(_("{path} already exists. Move it away and run this command again.", path=home))
        run("usermod", "--move-home", "--home", str(home), places.GRADER)
    # Backups and the staff's own settings may name the old path.
    if not os.path.lexists(old_home):
        old_home.symlink_to(entry(places.GRADER).pw_dir)


def enroll(names: Iterable[str], group: str) -> list[str]:
    """Add users to a group, and return those who needed a new account. Existing accounts keep their passwords."""
    run("groupadd", "--force", group)
    enrolled = set(members(group))
    created = []
    for name in names:
        if not entry(name):
            password = secrets.token_hex(7)  # 14 characters, 56 bits
            # Record the password before setting it, so that a failure can't lose it.
            with open(places.PASSWORDS, "a", encoding="utf-8", opener=partial(os.open, mode=0o600)) as file:
                # A shell over SSH would be outside the limits of the user's server.
                create(name, "--shell", "/usr/sbin/nologin")
                print(f"{name},{password}", file=file)
            run("chpasswd", input=f"{name}:{password}\n")
            created.append(name)
        if name not in enrolled:
            run("gpasswd", "--add", name, group)
    return created


def system_path() -> str:
    # `su` without a hyphen leaves sbin off the PATH.
    return os.pathsep.join((os.environ.get("PATH", os.defpath), "/usr/sbin", "/sbin"))


def run(*command: str, input: str = "") -> None:
    environment = {**os.environ, "PATH": system_path()}
    result = subprocess.run(command, input=input, capture_output=True, text=True, env=environment)
    if result.returncode:
        reason = " ".join(result.stderr.split())
        raise CourseError(_("`{command}` failed: {why}", command=" ".join(command), why=reason))
