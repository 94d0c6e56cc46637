"""The monthly cost of a user's copies, at the user's prices and in their currency."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from faultlab.backups.arguments import amount, needs
from faultlab.backups.setup import Setup
from faultlab.checks.judging import schema
from faultlab.checks.judging.schema import optional
from faultlab.models import backup_plan as model
from faultlab.models.prices import CLASSES
from faultlab.quantities import DAY_S, MONTH_S

PRICE = amount(0, 1e12)


@dataclass(frozen=True)
class Prices:
    per_gb: Mapping[str, float]  # a month in each storage class, and "transfer" to another region
    standby: Mapping[str, float]  # a month of one standby, by dataset


def parse_prices(value: object, datasets: Sequence[str]) -> Prices:
    def standby(value: object, path: str) -> dict[str, float]:
        if isinstance(value, dict):
            return schema.map_of(PRICE, datasets)(value, path)
        return dict.fromkeys(datasets, PRICE(value, path))

    fields = dict.fromkeys((*CLASSES, "transfer"), optional(PRICE)) | {"standby": optional(standby)}
    parsed = schema.record(fields)(value, "prices")
    standby_prices = parsed.pop("standby", {})
    return Prices(parsed, standby_prices)


def monthly_cost(setup: Setup, index: int, prices: Prices) -> float:
    dataset, copy = setup.dataset, setup.copies[index]
    path = dataset.copy_path(index)

    def per_gb(key: str) -> float:
        if key not in prices.per_gb:
            raise needs(path, [schema.at("prices", key)])
        return prices.per_gb[key]

    if copy.kind == model.STANDBY:
        if dataset.name not in prices.standby:
            raise needs(path, [schema.at("prices", "standby", dataset.name)])
        return prices.standby[dataset.name]
    cost = model.stored_gb(setup.component, copy) * per_gb(copy.store.name)
    if copy.place == model.REGION:
        cost += model.sent_gb_day(setup.component, copy) * MONTH_S / DAY_S * per_gb("transfer")
    return cost / dataset.compression
