"""Released names of `faultlab.live.etcd_cluster`."""

from __future__ import annotations

from faultlab.live.etcd_cluster import _version, etcd_program


def installed() -> bool:
    """Whether a cluster can be started here. Downloads etcd if necessary, just as starting one would."""
    try:
        etcd_program()
    except OSError:
        return False
    return True


def installed_version() -> str:
    """The version of `etcd_program()`, such as "3.4.23"."""
    return _version(etcd_program())


# Unused here, but part of an earlier release's API. `keeper.KEEPER` takes different arguments.
KEEPER = """
begin() { etcd "$@" >> "$FAULTLAB_LOG" 2>&1 & echo $!; }
begin "$@"
while read -r _; do kill -9 $! 2> /dev/null; wait; begin "$@"; done
exec > /dev/null 2>&1
kill -9 $!; wait; rm -rf "$FAULTLAB_FOLDER"; rmdir "${FAULTLAB_FOLDER%/*}"
"""
