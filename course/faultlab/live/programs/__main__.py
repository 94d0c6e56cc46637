"""Install PostgreSQL, etcd, and Valkey now, so that the labs work offline. Servers that you already have are kept."""

from __future__ import annotations

import argparse
import json
import os
import sys
import tempfile
from collections.abc import Sequence
from pathlib import Path

from faultlab.i18n import _
from faultlab.live import conda
from faultlab.live.etcd_cluster import EtcdCluster, etcd_program
from faultlab.live.postgres.untrusted import _working_programs
from faultlab.live.programs import PACKAGES, PINS, fallback, redis_program
from faultlab.live.redis_server import RedisServer


def install_all() -> int:
    """Print the path of each server. One failure doesn't stop the others, but it makes the exit status 1.

    A platform without an etcd build only gets a warning, because the etcd labs can play a recording."""
    status = 0
    for find in (lambda: _working_programs() / "postgres", _working_etcd, _working_redis):
        try:
            print(find(), flush=True)
        except OSError as error:
            message = f"{str(error).rstrip('.')}."
            if find is _working_etcd and isinstance(error, conda._NoBuild):
                message = _("Warning: {problem} Until then, the etcd labs play a recording.", problem=message)
            else:
                status = 1
            print(message, file=sys.stderr)
    return status


def _working_etcd() -> Path:
    if not fallback.is_downloaded(etcd_program()):
        with EtcdCluster(1):
            pass  # Starting it replaces an installed etcd that doesn't work.
    return etcd_program()


def _working_redis() -> Path:
    if not fallback.is_downloaded(redis_program()):
        server = RedisServer()
        fallback.start_first_working(redis_program, server._start_real)
        server.stop()
    return redis_program()


def update_pins() -> None:
    pins = json.loads(PINS.read_text(encoding="utf-8"))
    with tempfile.TemporaryDirectory() as scratch:
        os.environ["FAULTLAB_PROGRAMS"] = scratch
        for package in PACKAGES:
            prefix = conda.install(package.name, [package.spec]).parent
            records = [json.loads(path.read_bytes()) for path in prefix.glob("conda-meta/*.json")]
            pins.setdefault(conda.platform_name(), {})[package.name] = {r["fn"]: r["sha256"] for r in records}
    PINS.write_text(json.dumps(pins, indent=2, sort_keys=True) + "\n", encoding="utf-8")


def main(arguments: Sequence[str] | None = None) -> int:
    parser = argparse.ArgumentParser(prog="python -m faultlab.live.programs", description=__doc__)
    parser.add_argument("--update-pins", action="store_true", help="for maintainers: pin this platform's newest builds")
    options = parser.parse_args(arguments)
    try:
        if not options.update_pins:
            return install_all()
        update_pins()
        return 0
    except OSError as error:
        print(f"{error}.", file=sys.stderr)
        return 1
    except KeyboardInterrupt:
        return 130  # the shell's status for Ctrl-C


if __name__ == "__main__":
    sys.exit(main())
