"""`review_backups` reports a user's own numbers, and explains any mistake in them."""

import cProfile
import math
import re
import subprocess
import sys
from datetime import timedelta
from decimal import Decimal
from types import SimpleNamespace

import pytest
from IPython.core.formatters import DisplayFormatter

from faultlab.backups import Dataset, review_backups
from faultlab.i18n import speaking

HOUR_S, DAY_S = 3600, 86400
FULL = {"kind": "full", "location": "other_region", "interval": "1 day", "retention": "30 days", "immutable": True}
LOG = FULL | {"kind": "log", "interval": "1 min"}
INCREMENTAL = FULL | {"kind": "incremental", "interval": "6 h"}
STANDBY = {"kind": "standby", "location": "other_zone"}
OMIT = object()


def without_omitted(arguments):
    return {key: value for key, value in arguments.items() if value is not OMIT}


def dataset(*copies, name="orders", **changes):
    """It takes 1 h to back up and 2 h to load, and writes 1 MB of log a second."""
    arguments = {"size_gb": 720, "changed_gb_day": 36, "log_gb_day": 86.4, "rto": "6 h", "rpo": "5 min"}
    return Dataset(name, **without_omitted(arguments | {"copies": list(copies)} | changes))


def review(*datasets, **changes):
    arguments = {"datasets": list(datasets), "backup_mb_s": 200, "restore_mb_s": 100, "overhead": "30 min"}
    return review_backups(**without_omitted(arguments | changes))


def rows(*datasets, **changes):
    return {row.disaster: row for row in review(*datasets, **changes).rows}


def report(*datasets, **changes):
    return " ".join(str(review(*datasets, **changes)).split())


def test_a_backup_alone_loses_its_interval_and_its_own_duration():
    row = rows(dataset(FULL))["region"]
    assert (row.copy, row.log, row.loss_s, row.downtime_s) == (FULL, None, 25 * HOUR_S, 2.5 * HOUR_S)
    assert row.steps_s == {"overhead": 1800, "loading the backup": 7200}
    assert (row.meets_rto, row.meets_rpo) == (True, False)


def test_a_log_loses_one_segment_and_takes_time_to_replay():
    row = rows(dataset(FULL, LOG), replay_mb_s=10)["region"]
    assert (row.log, row.loss_s) == (LOG, 60 + 60 / 200)
    assert row.steps_s["log replay"] == pytest.approx((25 * HOUR_S - 60.3) / 10)


def test_a_standby_helps_only_in_an_outage_that_it_survives():
    found = rows(dataset(STANDBY, FULL, failover="90 s", lag="5 min"))
    assert (found["zone"].copy, found["zone"].downtime_s, found["zone"].loss_s) == (STANDBY, 90, 300)
    assert found["zone"].meets_rpo
    assert [row.copy for name, row in found.items() if name != "zone"] == [FULL] * 5


def test_a_restore_replaces_a_failover_that_would_miss_the_rpo():
    assert rows(dataset(STANDBY, FULL, LOG, failover="90 s", lag="1 h"))["zone"].copy == FULL


def test_an_objective_of_zero_needs_a_synchronous_standby():
    found = rows(dataset(STANDBY | {"synchronous": True}, FULL, LOG, failover=0, rto=0, rpo=0))
    assert [name for name, row in found.items() if row.meets_rto and row.meets_rpo] == ["zone"]


def test_a_file_store_goes_down_with_its_zone_and_is_loaded_in_full():
    files = dataset(FULL | {"interval": "7 days"}, name="documents", size_gb=40_000, log_gb_day=OMIT)
    assert rows(files)["zone"].downtime_s == 1800 + 400_000


def test_the_writes_since_an_incident_are_at_risk_and_retention_must_cover_them():
    row = rows(dataset(FULL, LOG))["corruption"]
    assert (row.loss_s, row.at_risk_s) == (0, 7 * DAY_S)
    late = review(dataset(FULL, LOG), disasters=["corruption"], noticed_after={"corruption": "30 days"})
    assert [(row.copy, row.loss_s, row.downtime_s) for row in late.rows] == [(None, math.inf, math.inf)]
    assert "keep backups for at least 32 d" in str(late)


def test_a_bad_backup_costs_a_second_load_and_a_chain_has_no_fallback():
    assert rows(dataset(FULL))["unreadable"].downtime_s == 4.5 * HOUR_S
    assert rows(dataset(INCREMENTAL))["unreadable"].copy is None


@pytest.mark.parametrize(("chain", "hours"), [(None, 3), ("10 days", 1), ("1 year", 3), ("0 s", 0)])
def test_a_chain_of_incrementals_takes_time_to_apply(chain, hours):
    result = review(dataset(INCREMENTAL, chain=chain))
    assert result.rows[0].downtime_s == (2.5 + hours) * HOUR_S
    assert any("chain" in sentence for sentence in result.advice) == (chain is None)


def test_an_archive_waits_for_the_users_retrieval_time():
    row = rows(dataset(FULL | {"storage_class": "deep"}), retrieval={"deep": "48 h"})["zone"]
    assert row.steps_s["backup retrieval"] == 48 * HOUR_S


def test_the_most_frequent_log_that_reaches_back_far_enough_is_used():
    logs = [LOG | {"interval": "10 s", "retention": "2 days"}, LOG | {"interval": "1 h", "retention": "1 year"}, LOG]
    found = rows(dataset(FULL, *logs))
    assert (found["region"].log, found["corruption"].log) == (logs[0], LOG)


@pytest.mark.parametrize(
    ("copies", "changes", "disaster", "reason"),
    [
        ([FULL, LOG | {"location": "same_zone"}], {}, "region", "same zone (once a minute) was lost in the outage"),
        ([FULL, LOG, LOG | {"location": "other_zone"}], {}, "region", "another zone (once a minute) was lost"),
        ([FULL, LOG | {"immutable": False}], {}, "ransomware", "wasn't immutable, so the attacker deleted it"),
        ([LOG], {}, "zone", "no use without a backup"),
        ([STANDBY, FULL, LOG], {"failover": "1 min", "lag": "1 s"}, "zone", "isn't needed for a failover"),
        ([FULL, LOG | {"interval": "2 days"}], {}, "zone", "wouldn't recover any more data"),
        ([FULL, LOG, LOG | {"interval": "2 h"}], {}, "zone", "(once every 2 h) isn't used"),
        ([FULL, LOG | {"retention": "7 days"}], {}, "corruption", "Keep it for at least 9 d."),
        ([FULL, LOG], {"rpo": "2 days", "rto": "2.5 h"}, "zone", "skipped to save time"),
    ],
)
def test_the_report_says_why_a_log_is_not_used(copies, changes, disaster, reason):
    text = report(dataset(*copies, **changes), disasters=[disaster])
    assert reason in text and text.count("The log ") == 1


@pytest.mark.parametrize(
    ("copies", "disaster", "parts"),
    [
        ([FULL], "zone", "backup interval 1 d + making the backup 1 h"),
        ([FULL], "unreadable", "backup interval 1 d + one more interval 1 d + making the backup 1 h"),
        ([FULL, LOG], "zone", "log interval 1 min + archiving a segment 300 ms"),
        ([FULL, LOG], "deletion", "unarchived log 1 min"),
        ([STANDBY], "zone", "replication lag 5 s"),
    ],
)
def test_the_data_loss_is_broken_down(copies, disaster, parts):
    assert f"Data loss = {parts}." in report(dataset(*copies, failover="1 min", lag="5 s"), disasters=[disaster])


@pytest.mark.parametrize(("size_gb", "loss"), [(900, "1 d 1 h 15 min"), (36, "1 d 3 min")])
def test_a_duration_of_days_keeps_its_minutes(size_gb, loss):
    assert f"Data loss: {loss} (RPO: 1 d 1 min)" in report(dataset(FULL, size_gb=size_gb, rpo="1441 min"))


def test_a_monthly_backup_outlasts_30_days():
    text = report(dataset(FULL | {"interval": "1 month"}), disasters=["zone"])
    assert "(once a month) expires before the next one is complete. It has to last 30 d 11 h." in text


@pytest.mark.parametrize("language", ["en", "ru"])
def test_each_scenario_shows_the_name_to_type(language):
    with speaking(language):
        result = review(dataset(FULL))
        titles = re.findall(r"^[✓✗] .*?(\w+)\)?:", str(result), re.MULTILINE)
    assert [title.lower() for title in titles] == [row.disaster for row in result.rows]


def test_a_copy_is_named_in_words_and_by_its_index_if_another_looks_the_same():
    with speaking("ru"):
        assert "из инкрементной копии в другом регионе (раз в сутки)." in report(
            dataset(INCREMENTAL | {"interval": "1 day"})
        )
    text = report(dataset(FULL | {"immutable": False}, FULL), disasters=["ransomware"])
    assert "Restored from the full backup in another region (once a day, copies[1])." in text


def test_a_timedelta_works_wherever_a_duration_does():
    def text(seconds):
        archive = FULL | {"interval": seconds(DAY_S), "retention": seconds(30 * DAY_S), "storage_class": "deep"}
        times = {"rto": {"default": seconds(9)}, "rpo": seconds(0), "failover": seconds(90), "lag": seconds(1.5)}
        orders = dataset(archive, STANDBY, INCREMENTAL, chain=seconds(DAY_S), **times)
        waits = {"retrieval": {"deep": seconds(60)}, "noticed_after": {"deletion": seconds(30)}}
        return report(orders, overhead=seconds(600), **waits)

    assert text(lambda count: timedelta(seconds=count)) == text(lambda count: f"{count} s")


def test_overlapping_backups_fail_the_review_and_run_back_to_back():
    result = review(dataset(FULL, size_gb=56 * 720, rto="1 year", rpo="1 year"))
    assert all(row.meets_rto and row.meets_rpo for row in result.rows) and not result
    assert result.rows[0].loss_s == 2 * 56 * HOUR_S
    assert '✗ Dataset("orders").copies[0]: this backup takes 2 d 8 h' in str(result)


def test_a_log_that_never_catches_up_is_left_out():
    result = review(dataset(FULL, LOG, log_gb_day=20_000))
    assert "copies[1]" in result.problems[0] and result.rows[0].loss_s == 25 * HOUR_S


def test_a_review_is_true_only_if_every_chosen_disaster_meets_its_objectives():
    assert review(dataset(FULL, LOG))
    exposed = dataset(FULL | {"immutable": False}, LOG, name="exposed")
    assert not review(dataset(FULL, LOG), exposed)
    assert review(exposed, disasters=["zone", "corruption"])
    assert not review(dataset(FULL, LOG, rto={"default": "6 h", "zone": "1 h"}))


def test_cost_comes_only_from_the_users_prices():
    orders = dataset(FULL, STANDBY, failover="1 min", lag="1 s", compression=4)
    assert review(orders).costs == {} and "cost" not in str(review(orders))
    priced = review(orders, prices={"standard": 0.01, "transfer": 0.12, "standby": {"orders": 50}})
    assert priced.costs == {"orders": pytest.approx(30 * 180 * 0.01 + 180 * 365 / 12 * 0.12 + 50)}
    assert "Monthly cost at your prices: 761." in str(priced)


# Executes the two models with every rate, duration, price, and size in them tripled.
TRIPLE_THE_BANK = """
import ast, importlib.util, sys

def triple(module):
    spec = importlib.util.find_spec(f"faultlab.models.{module}")
    tree = ast.parse(spec.loader.get_source(spec.name))
    for statement in tree.body:
        if isinstance(statement, ast.Assign) and ast.unparse(statement.targets[0]) not in ("DAY_H", "HOUR_S"):
            numbers = [node for node in ast.walk(statement) if type(getattr(node, "value", 0j)) in (int, float)]
            divisors = [node.right for node in ast.walk(statement) if isinstance(getattr(node, "op", 0), ast.Div)]
            for number in set(numbers) - set(divisors):
                number.value = 3 * number.value + 1
    sys.modules[spec.name] = loaded = importlib.util.module_from_spec(spec)
    exec(compile(tree, spec.origin, "exec"), vars(loaded))
    setattr(sys.modules["faultlab.models"], module, loaded)
    return loaded

assert triple("prices").DEEP.days_min == 541
assert triple("backup_plan").TRANSACTIONS.rates.restore_gb_h == 2701
"""


def everything():
    archive = FULL | {"interval": "1 month", "retention": "3 months", "storage_class": "deep"}
    datasets = [
        dataset(STANDBY, FULL, LOG, name="transactions", failover="3 min", lag="2 s"),
        dataset(INCREMENTAL, archive, LOG | {"storage_class": "flexible"}, name="documents"),
    ]
    prices = {"standard": 1, "flexible": 2, "deep": 3, "transfer": 4, "standby": 5}
    result = review(*datasets, retrieval={"deep": "9 h", "flexible": "4 h"}, prices=prices)
    return f"{result}\n{result.rows}\n{result.costs}\n"


@pytest.mark.slow
def test_changing_the_banks_constants_changes_nothing():
    script = f"{TRIPLE_THE_BANK}\nimport runpy\nprint(runpy.run_path({__file__!r})['everything'](), end='')"
    assert subprocess.check_output([sys.executable, "-c", script], encoding="utf-8") == everything()


@pytest.mark.parametrize("overhead", ["1.5 hours", "90 мин", "1,5 h"])
def test_a_duration_can_be_written_as_in_the_exercise(overhead):
    assert rows(dataset(FULL), overhead=overhead)["zone"].steps_s["overhead"] == 5400


@pytest.mark.parametrize("size_gb", [0.01, Decimal("1.5"), 5e6])
def test_any_size_loads_at_the_measured_rate(size_gb):
    orders = dataset(FULL | {"interval": "1 year", "retention": "3 years"}, size_gb=size_gb)
    result = review(datasets=orders)
    assert result.rows[0].steps_s["loading the backup"] == pytest.approx(10 * float(size_gb))


def test_a_name_cannot_control_the_terminal():
    name = "a\x1b[2J\nb {x}"
    result = review(dataset(FULL, name=name))
    assert result.rows[0].dataset == name and "\na\\x1b[2J\\nb {x}\n" in str(result)


def test_the_work_grows_linearly_with_the_copies():
    def calls(count):
        copies = [
            copy | {"interval": f"{60 + n} min", "retention": f"{30 + n} d"}
            for n in range(count)
            for copy in (FULL, LOG)
        ]
        orders = dataset(*copies)
        with cProfile.Profile() as profile:
            review(orders)
        return sum(entry.callcount for entry in profile.getstats())

    assert calls(100) < 12 * calls(10)


def test_a_notebook_gets_the_picture_and_a_terminal_gets_the_text(monkeypatch):
    result = review(dataset(FULL, rpo=0))
    shell = SimpleNamespace(display_formatter=DisplayFormatter())
    monkeypatch.setattr("IPython.get_ipython", lambda: shell)
    assert "application/vnd.jupyter.widget-view+json" in shell.display_formatter.format(result)[0]
    shell.display_formatter.active_types = ["text/plain"]
    assert shell.display_formatter.format(result)[0] == {"text/plain": str(result)}


MISTAKES = [
    *(
        (lambda size=size: dataset(FULL, size_gb=size), 'Dataset("orders").size_gb')
        for size in (-1, 0, math.nan, math.inf, True, "1.2 TB", None, 10**400)
    ),
    (lambda: dataset(FULL, rto=OMIT), 'Dataset("orders") rto'),
    (lambda: dataset(FULL, size_gb=-1), "0.000001 1_000_000_000"),
    (lambda: dataset(FULL, rto=timedelta(hours=-1)), 'Dataset("orders").rto -3600'),
    (lambda: dataset(FULL, rto=2), 'Dataset("orders").rto'),
    (lambda: dataset(FULL, rpo="5\x1b[2J"), 'Dataset("orders").rpo \\x1b'),
    (lambda: dataset(FULL, rto={"zone": "1 h"}), 'Dataset("orders").rto "default"'),
    (lambda: dataset(FULL, size_bg=1), 'Dataset("orders") "size_bg" "size_gb"?'),
    (lambda: Dataset("orders", 720), 'Dataset("orders")'),
    (lambda: dataset(FULL, name=" "), ".name"),
    (lambda: dataset(), 'Dataset("orders").copies'),
    (lambda: dataset(copies=FULL), 'Dataset("orders").copies'),
    (lambda: dataset(FULL | {"retension": "1 d"}), 'Dataset("orders").copies[0] "retention"?'),
    (lambda: dataset(STANDBY), 'Dataset("orders") Dataset(..., failover="2 lag="5'),
    (lambda: dataset(FULL, LOG, log_gb_day=OMIT), 'Dataset("orders") Dataset(..., log_gb_day='),
    (lambda: dataset(INCREMENTAL, changed_gb_day=OMIT), 'Dataset("orders") Dataset(..., changed_gb_day='),
    (lambda: review(), "datasets"),
    (lambda: review({"name": "orders"}), "datasets[0]"),
    (lambda: review(dataset(FULL), dataset(LOG)), 'Dataset("orders")'),
    (lambda: review(dataset(FULL), restore_mb_s=OMIT, overhead=OMIT), "restore_mb_s, overhead"),
    (lambda: review(dataset(FULL), backup_mb_s=0), "backup_mb_s"),
    (lambda: review(dataset(FULL), disasters=[]), "disasters"),
    (lambda: review(dataset(FULL), noticed_after={"deletion": 0}), 'noticed_after["deletion"]'),
    (lambda: review(dataset(FULL | {"storage_class": "deep"})), '.copies[0] review_backups(..., retrieval={"deep":'),
    (lambda: review(dataset(FULL), prices={}), 'Dataset("orders").copies[0] prices["standard"]'),
    (lambda: review(dataset(FULL), prices={"standard": 1}), 'prices["transfer"]'),
]


@pytest.mark.parametrize("language", ["en", "ru"])
@pytest.mark.parametrize(("call", "named"), MISTAKES, ids=range(len(MISTAKES)))
def test_a_mistake_gets_one_line_that_names_it(call, named, language):
    with speaking(language), pytest.raises(ValueError) as raised:
        call()
    message = str(raised.value)
    assert [word for word in named.split() if word not in message] == []
    assert len(message.splitlines()) == 1
    assert any("а" <= letter <= "я" for letter in message) == (language == "ru")
