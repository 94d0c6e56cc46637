"""A measurement on real servers: plain data, with the software and the kind of machine that it was made on.

What comes with the package is such a measurement in a file, JSON, and answers where no server can be started.
"""

from __future__ import annotations

import json
import os
import platform
from collections.abc import Mapping
from dataclasses import asdict, dataclass, field
from pathlib import Path
from typing import Any, Self

from faultlab.i18n import ngettext

FORMAT = 1


def made_on() -> dict[str, Any]:
    """What a measurement says of the machine."""
    return {"machine": f"{platform.system()}, {platform.machine()}", "cores": os.cpu_count() or 1}


def describe_host(software: str, machine: str, cores: int) -> str:
    """The software and hardware behind a measurement, in one line."""
    return ngettext("{software} on {machine}, {n} core", "{software} on {machine}, {n} cores", cores,
                    software=software, machine=machine)  # fmt: skip


@dataclass(frozen=True, repr=False)
class Measurement:
    """`recorded` is true for one out of a file."""

    software: str
    machine: str
    cores: int
    recorded: bool = field(default=False, kw_only=True)

    @property
    def origin(self) -> str:
        """The software and the machine, as a line."""
        return describe_host(self.software, self.machine, self.cores)

    @classmethod
    def from_data(cls, data: Mapping[str, Any]) -> Self:
        return cls(**{**data, "recorded": True})

    @classmethod
    def load(cls, path: Path | str) -> Self:
        """The measurement in a file; ValueError if that has another format."""
        data = json.loads(Path(path).read_text(encoding="utf-8"))
        if data.pop("format", None) != FORMAT:
            raise ValueError(f"{path} isn't a recording in format {FORMAT}. Record it again.")
        return cls.from_data(data)

    def save(self, path: Path | str) -> None:
        """Write the measurement for `load`."""
        data = {"format": FORMAT, **asdict(self)}
        del data["recorded"]
        Path(path).write_text(json.dumps(data, indent=1) + "\n", encoding="utf-8")
