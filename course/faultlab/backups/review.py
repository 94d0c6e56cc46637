"""Runs each dataset through each disaster."""

from collections import Counter
from collections.abc import Mapping, Sequence

from faultlab.backups.arguments import DISASTERS, Duration, amount, duration, explains_mistakes
from faultlab.backups.costs import monthly_cost, parse_prices
from faultlab.backups.dataset import Dataset, path_of
from faultlab.backups.findings import Findings
from faultlab.backups.recovery import disasters_by_name, recover
from faultlab.backups.result import Review
from faultlab.backups.setup import Measurements, set_up
from faultlab.backups.text import advice_on
from faultlab.checks.judging import schema
from faultlab.checks.judging.schema import ValidationError
from faultlab.i18n import _
from faultlab.models.prices import CLASSES
from faultlab.quantities import DAY_S, MINUTE_S

NOTICED_AFTER_S = {"deletion": 20 * MINUTE_S, "corruption": 7 * DAY_S, "ransomware": 14 * DAY_S}
RATE_MB_S = amount(0.01, 1e9)


@explains_mistakes(lambda _given: "review_backups")
def review_backups(
    datasets: Sequence[Dataset],
    *,
    backup_mb_s: float,
    restore_mb_s: float,
    overhead: Duration,
    prices: Mapping[str, float | Mapping[str, float]] | None = None,
    replay_mb_s: float | None = None,
    retrieval: Mapping[str, Duration] | None = None,
    disasters: Sequence[str] = DISASTERS,
    noticed_after: Mapping[str, Duration] | None = None,
) -> Review:
    """Return the worst-case data loss and downtime of each dataset in each disaster."""
    datasets = _parse_datasets(datasets)
    measured = Measurements(
        backup_mb_s=RATE_MB_S(backup_mb_s, "backup_mb_s"),
        restore_mb_s=RATE_MB_S(restore_mb_s, "restore_mb_s"),
        replay_mb_s=RATE_MB_S(restore_mb_s if replay_mb_s is None else replay_mb_s, "replay_mb_s"),
        overhead_s=duration()(overhead, "overhead"),
        retrieval_s=schema.map_of(duration(), CLASSES)(retrieval, "retrieval"),
    )
    names = schema.list_of(schema.choice(DISASTERS))(disasters, "disasters")
    if not names:
        raise schema.invalid("disasters", disasters, _("a list with at least one disaster"))
    delays_s = schema.map_of(duration(positive=True), NOTICED_AFTER_S)(noticed_after, "noticed_after")
    by_name = disasters_by_name(NOTICED_AFTER_S | delays_s)
    price_list = None if prices is None else parse_prices(prices, [dataset.name for dataset in datasets])

    findings = []
    for dataset in datasets:
        setup = set_up(dataset, measured)
        cases = [recover(setup, by_name[name], measured.overhead_s) for name in dict.fromkeys(names)]
        costs = {index: monthly_cost(setup, index, price_list) for index in setup.copies} if price_list else None
        findings.append(Findings(setup, cases, costs))
    return Review(findings, list(advice_on(findings, is_replay_measured=replay_mb_s is not None)))


def _parse_datasets(value: object) -> Sequence[Dataset]:
    datasets = [value] if isinstance(value, Dataset) else value
    if not isinstance(datasets, list | tuple) or not datasets:
        raise schema.invalid("datasets", value, _("a list with at least one Dataset"))
    for index, dataset in enumerate(datasets):
        if not isinstance(dataset, Dataset):
            raise schema.invalid(schema.at("datasets", index), dataset, "Dataset(...)")
    name, count = Counter(dataset.name for dataset in datasets).most_common(1)[0]
    if count > 1:
        raise ValidationError(_("{path} appears more than once. Give each dataset its own name.", path=path_of(name)))
    return datasets
