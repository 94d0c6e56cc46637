"""The servers that the labs run: PostgreSQL, etcd, and Redis or Valkey.

An installed server comes first. If there's none, or it's too old or can't start, the lab installs conda-forge's build
on first use. To install all three ahead of time, run `python -m faultlab.live.programs`. `postgres/binaries.py` looks
for an installed PostgreSQL, and `etcd_cluster.py` looks for etcd.

`pins.json` has each tested build's file name and SHA-256, by platform. Other platforms get the newest build in range.
"""

import json
import os
import re
import shutil
import subprocess
from dataclasses import dataclass
from pathlib import Path

from faultlab.i18n import _
from faultlab.live import conda
from faultlab.live.browser import IN_BROWSER
from faultlab.live.programs import fallback

PINS = Path(__file__).with_name("pins.json")
_REDIS_MAJOR_MIN = 6  # The Sentinel lab uses ACLs, and redis-py speaks RESP3.

# Remember failed downloads, so that an offline learner waits for a timeout once and not in every cell.
_download_errors: dict[Path, OSError] = {}


@dataclass(frozen=True)
class Package:
    """A program on conda-forge. `spec` is its package name and version range."""

    name: str
    spec: str

    @property
    def pins(self) -> dict[str, str]:
        return json.loads(PINS.read_text(encoding="utf-8")).get(conda.platform_name(), {}).get(self.name, {})

    @property
    def folder(self) -> Path:
        """The bin folder, which exists only once the package is installed."""
        return conda.bin_folder(self.name, [self.spec], self.pins)

    def install(self) -> Path:
        """Return the bin folder, and download the package first if necessary. Raises OSError with one line."""
        if IN_BROWSER:
            raise OSError(_("{name} can't run in a browser", name=self.name))
        folder = self.folder
        if folder in _download_errors and not os.path.isdir(folder):
            error_type = conda._NoBuild if isinstance(_download_errors[folder], conda._NoBuild) else OSError
            raise error_type(_("{error}. To retry, restart the kernel", error=_download_errors[folder]))
        try:
            return conda.install(self.name, [self.spec], self.pins)
        except OSError as error:
            _download_errors[folder] = error
            raise


POSTGRESQL = Package("PostgreSQL", "postgresql >=17,<19")
ETCD = Package("etcd", "etcd >=3.4,<3.8")
VALKEY = Package("Valkey", "valkey-server >=8,<10")
PACKAGES = (POSTGRESQL, ETCD, VALKEY)


def find_redis() -> Path | None:
    """A Redis 6 or later, or a Valkey, that's already on this machine. Never downloads."""
    if IN_BROWSER or os.name != "posix":
        return None
    for candidate in (shutil.which("redis-server"), shutil.which("valkey-server"), VALKEY.folder / "valkey-server"):
        if candidate and not fallback.is_skipped(candidate) and _is_usable(candidate):
            return Path(candidate)
    return None


def redis_program() -> Path:
    """A Redis or Valkey server, downloaded first if necessary. Raises OSError with one line."""
    if installed := find_redis():
        return installed
    program = VALKEY.install() / "valkey-server"
    if not _is_usable(program):
        raise OSError(_("{program} doesn't run on this machine. Install Redis or Valkey yourself", program=program))
    return program


def _is_usable(program: Path | str) -> bool:
    try:
        result = subprocess.run([program, "--version"], capture_output=True, timeout=20, check=True)
    except OSError, subprocess.SubprocessError:
        return False
    major = re.search(rb" v=(\d+)", result.stdout)
    return major is None or int(major[1]) >= _REDIS_MAJOR_MIN
