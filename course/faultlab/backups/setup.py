"""Translates a user's datasets and measurements into the simulator's terms, with none of the bank's numbers."""

import math
from collections.abc import Mapping
from dataclasses import dataclass, replace

from faultlab.backups.arguments import needs_arguments
from faultlab.backups.dataset import Dataset
from faultlab.checks.exercises.backup.plan_schema import describe_overlap
from faultlab.i18n import N_, _
from faultlab.models import backup_plan as model
from faultlab.models.backup_plan import Component, Copy
from faultlab.models.prices import StorageClass
from faultlab.quantities import DAY_S, HOUR_S

GB_H_PER_MB_S = HOUR_S / 1000
ARCHIVES = ("flexible", "deep")  # the storage classes that can't be read immediately


@dataclass(frozen=True)
class Measurements:
    backup_mb_s: float
    restore_mb_s: float
    replay_mb_s: float
    overhead_s: float
    retrieval_s: Mapping[str, float]  # by storage class


@dataclass(frozen=True)
class Setup:
    """A dataset as it's simulated. `copies` has those that can run, by their index in the dataset."""

    dataset: Dataset
    component: Component
    copies: Mapping[int, Copy]
    problems: tuple[str, ...]


def set_up(dataset: Dataset, measured: Measurements) -> Setup:
    rates = model.Rates(
        backup_gb_h=measured.backup_mb_s * GB_H_PER_MB_S,
        restore_gb_h=measured.restore_mb_s * GB_H_PER_MB_S,
        replay_gb_h=measured.replay_mb_s * GB_H_PER_MB_S,
        check_h=0.0,  # the overhead includes it
        lag_h=dataset.lag_s / HOUR_S,
    )
    component = Component(dataset.name, dataset.size_gb, dataset.changed_gb_day, dataset.log_gb_day, rates)
    copies, problems = {}, []
    for index, written in enumerate(dataset.copies):
        path = dataset.copy_path(index)
        copy = replace(written, store=_storage(written, path, measured), chain_d=_chain_d(written, dataset))
        takes_h = copy.takes_h(component)
        if takes_h <= copy.every_h or math.isclose(takes_h, copy.every_h):
            copies[index] = copy
        elif copy.kind == model.FULL:
            consequence = _("The review assumes that each run starts when the previous one ends.")
            problems.append(f"{describe_overlap(component, copy, path)} {consequence}")
            copies[index] = replace(copy, every_h=takes_h)
        else:
            message = N_("{path}: data changes faster than backup_mb_s, so this copy never catches up and is left out.")
            problems.append(_(message, path=path))
    return Setup(dataset, component, copies, tuple(problems))


def _storage(copy: Copy, path: str, measured: Measurements) -> StorageClass:
    """The parser gives a copy the exercise's storage class, of which only the name applies here."""
    name = copy.store.name
    if name in ARCHIVES and name not in measured.retrieval_s:
        raise needs_arguments(path, "review_backups", {"retrieval": f'{{"{name}": "12 h"}}'})
    return StorageClass(name, usd_gb_month=0, days_min=0, wait_s=measured.retrieval_s.get(name, 0.0))


def _chain_d(copy: Copy, dataset: Dataset) -> float:
    if copy.kind != model.CHANGES:
        return 0.0
    return copy.keep_d if dataset.chain_s is None else min(copy.keep_d, dataset.chain_s / DAY_S)
