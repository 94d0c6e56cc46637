"""A user's dataset: its size, its objectives, and its copies."""

from collections.abc import Mapping, Sequence

from faultlab.backups.arguments import (
    Duration,
    amount,
    by_disaster,
    duration,
    explains_mistakes,
    needs_arguments,
    without_timedelta,
)
from faultlab.checks.exercises.backup.plan_schema import parse_copy
from faultlab.checks.judging import schema
from faultlab.i18n import _
from faultlab.models.backup_plan import CHANGES, LOG, STANDBY, Copy

SIZE_GB_MIN, SIZE_GB_MAX = 1e-6, 1e9  # a kilobyte and an exabyte
EXAMPLES = {"changed_gb_day": "20", "log_gb_day": "80", "failover": '"2 min"', "lag": '"5 s"'}

type CopyEntry = Mapping[str, Duration | bool]  # as it's written in exercise 3.3


def path_of(name: object) -> str:
    return f"Dataset({schema.shown(name)})"


def _parse_copy(value: object, path: str) -> Copy:
    if isinstance(value, dict):
        value = {key: without_timedelta(item) for key, item in value.items()}
    return parse_copy(value, path)


class Dataset:
    """A database or a file store. The arguments are parsed immediately, so an error points to the line that has it."""

    @explains_mistakes(lambda given: path_of(given["name"]) if "name" in given else "Dataset")
    def __init__(
        self,
        name: str,
        *,
        size_gb: float,
        rto: Duration | Mapping[str, Duration],
        rpo: Duration | Mapping[str, Duration],
        copies: Sequence[CopyEntry],
        changed_gb_day: float | None = None,
        log_gb_day: float | None = None,
        failover: Duration | None = None,
        lag: Duration | None = None,
        chain: Duration | None = None,
        compression: float = 1,
    ) -> None:
        path = path_of(name)
        if not isinstance(name, str) or not name.strip():
            raise schema.invalid(f"{path}.name", name, _("a string that isn't blank"))
        self.name = name
        self.size_gb = amount(SIZE_GB_MIN, SIZE_GB_MAX)(size_gb, f"{path}.size_gb")
        self.rto_s = by_disaster(rto, f"{path}.rto")
        self.rpo_s = by_disaster(rpo, f"{path}.rpo")
        self.copies = schema.list_of(_parse_copy)(copies, f"{path}.copies")
        if not self.copies:
            raise schema.invalid(f"{path}.copies", copies, _("a list with at least one copy"))
        self.entries = [dict(entry) for entry in copies]

        # There's no safe guess for any of these, so each is required as soon as a copy depends on it.
        standbys = [copy for copy in self.copies if copy.kind == STANDBY]
        kinds = {copy.kind for copy in self.copies}
        is_missing = {
            "changed_gb_day": changed_gb_day is None and CHANGES in kinds,
            "log_gb_day": log_gb_day is None and LOG in kinds,
            "failover": failover is None and bool(standbys),
            "lag": lag is None and not all(standby.synchronous for standby in standbys),
        }
        if missing := {key: example for key, example in EXAMPLES.items() if is_missing[key]}:
            raise needs_arguments(path, "Dataset", missing)

        daily = amount(0, SIZE_GB_MAX)
        self.changed_gb_day = 0.0 if changed_gb_day is None else daily(changed_gb_day, f"{path}.changed_gb_day")
        self.log_gb_day = 0.0 if log_gb_day is None else daily(log_gb_day, f"{path}.log_gb_day")
        self.failover_s = 0.0 if failover is None else duration()(failover, f"{path}.failover")
        self.lag_s = 0.0 if lag is None else duration()(lag, f"{path}.lag")
        self.chain_s = None if chain is None else duration()(chain, f"{path}.chain")
        self.compression = amount(1, 1000)(compression, f"{path}.compression")

    def copy_path(self, index: int) -> str:
        return schema.at(f"{path_of(self.name)}.copies", index)

    def __repr__(self) -> str:
        return path_of(self.name)
