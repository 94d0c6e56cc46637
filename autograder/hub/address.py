"""The hub's public address. Each student's server, and the staff's, gets its own host name under it.

A browser lets a page act with every login on the same host name, so separate names are what keeps users apart."""

import re

from autograder.hub import places
from autograder.workflow.course import CourseError
from faultlab.i18n import N_, _

TRIAL = "http://hub.localhost:8000"
_LABEL = r"[a-z0-9](?:[a-z0-9-]*[a-z0-9])?"
# The last label starts with a letter, because an IP address has no names under it.
_ORIGIN = re.compile(
    rf"(?P<scheme>https?)://(?P<host>(?:{_LABEL}\.)+(?=[a-z]){_LABEL})(?::(?P<port>[1-9][0-9]{{0,4}}))?"
)
_DEFAULT_PORTS = {"http": "80", "https": "443"}
_PORT_MAX = 65535


def parse(text: str) -> str:
    """Return the address as a browser would write its origin."""
    match = _ORIGIN.fullmatch(text.strip().lower().removesuffix("/"))
    # Browsers keep the hub's secure cookies only over HTTPS, or for a localhost name.
    is_secure = match and (match["scheme"] == "https" or match["host"].endswith(".localhost"))
    if not match or not is_secure or int(match["port"] or 0) > _PORT_MAX:
        message = N_("{url} can't be the hub's address. Use one like https://hub.example.edu, or {trial} for a trial.")
        raise CourseError(_(message, url=repr(text[:100]), trial=TRIAL))
    return match[0].removesuffix(f":{_DEFAULT_PORTS[match['scheme']]}")


def stored() -> str:
    if not places.ADDRESS.exists():
        message = N_(
            "The hub has no address yet. Run `faultlab setup-hub` with `--url https://hub.example.edu`, or with "
            "`--url {trial}` for a trial."
        )
        raise CourseError(_(message, trial=TRIAL))
    return parse(places.ADDRESS.read_text(encoding="utf-8"))
