"""Exercise 3.2's demos show what its text says, and each step can be finished on its own."""

import re
from itertools import product

import nbformat
import pytest

from autograder.calibration.loading import SOLUTION_BLOCK
from faultlab.authoring.build import ROOT, read_source
from faultlab.checks.exercises.resilience.bulkhead.starter import STARTER
from faultlab.checks.exercises.resilience.bulkhead.workbench import BULKHEAD
from faultlab.checks.judging import names
from faultlab.checks.judging.in_kernel import find_check, judge_here
from faultlab.widgets.workbench.source import changed

CELLS = [one.source for one in read_source(ROOT / "solutions/3.2-resilience.md", ROOT).notebook.cells]


def source(text):
    return next(one for one in CELLS if text in one)


def judge(name, answer, hidden=False):
    return judge_here(find_check(name), ["answer"], {"answer": answer}, {}, hidden)


def run(code):
    scope = {"demo": lambda name, answer: print(judge(name, answer).to_text())}
    exec(code, scope)
    return scope


@pytest.mark.parametrize(
    ("demo", "output"),
    [
        ("def send_receipt", r"(\w+ +\['receipt.pdf'\]\n){3}after_data \['receipt.pdf', 'receipt.pdf'\]"),
        ("def old_breaker", "A: CLOSED\nB: OPEN"),
        ("def old_rejections", r"Night\n(.*OK\n){3}Day\n(.*CircuitOpenError\n){6}"),
        ("def try_to_probe", r"probes: 1\n(.*probes: 2\n){4}.*probes: 1"),
        ("class TeammatesBreaker", "B gets 200  CLOSED.*trusts.*\n.*C gets 503  CLOSED.*ignores"),
        ("def old_retry", "300 x TimeoutError -> RuntimeError.*CLOSED"),
        ("class Storage", ".*\n.*".join(f" {n} /" for n in (0, 0, 400, 0, 400, 200))),
        ("class BusyServer", "8-12 s  attempt.*deadline\n.*\n.*\n20-24 s  wait.*\n +24 s  The caller"),
        ("suggested = ", r"16-20 s  lost +2\d\d #+\n20-24 s  saved +1\d\d"),
        ("for service, outage_s", "Email: gave up after 31 s\nRedis: succeeded after 15 s"),
        ("roomy = ", "api: p95"),
        ("def retrying", " 2700\n"),
        ("patient = ", "255.5 s  attempt 10: 451"),
    ],
)
def test_a_demo_shows_its_failure_without_any_answers(demo, output, capsys):
    run(source(demo))
    assert re.search(output, capsys.readouterr().out)


def run_solved(*cells):
    answers = ["def s3_retryable", "class CircuitBreaker", "class Retry:", "BULKHEAD = {"]
    return run("\n".join(map(source, [*answers, *cells])))


RATE_BREAKER = re.search(r"```python\n(.*?)```", source("deque(maxlen=10)"), re.S)[1]
CLIENTS = {
    "neither": lambda status, retry, breaker: status(),
    "retry": lambda status, retry, breaker: retry.call(status),
    "breaker": lambda status, retry, breaker: breaker.call(status),
    "outside": lambda status, retry, breaker: breaker.call(lambda: retry.call(status)),
    "inside": lambda status, retry, breaker: retry.call(lambda: breaker.call(status)),
    "uncalled": lambda status, retry, breaker: retry.call(lambda: breaker.call(lambda: status)),
    "eager": lambda status, retry, breaker: retry.call(breaker.call(status)),
    "nothing": lambda status, retry, breaker: None,
}


def marks(capsys):
    lines = re.findall("[✓✗].*", capsys.readouterr().out)
    return "".join("✗" if "✗" in line else "✓" for line in lines)


@pytest.mark.parametrize(
    ("email", "cache", "expected"),
    [
        ((6, 1, 16, 60), (6, 1, 16, 60), "✗✓✓✗"),
        ((8, 30, 120, 900), (4, 0.02, 0.1, 0.2), "✓✓✓✓"),
        ((10, 300, 900, 9000), (1, 0, 0, 0), "✓✗✗✓"),
        ((1000, 1, 1, 900), (4, None, 0.1, 0.2), "✗✗"),
        ((8, 30, 120), (0, 0.02, 0.1, 0.2), "✗✗"),
    ],
)
def test_email_and_redis_need_policies_of_their_own(email, cache, expected, capsys):
    keys = ("attempts_max", "base_s", "cap_s", "deadline_s")
    run_solved("def try_policies")["try_policies"](*(dict(zip(keys, one, strict=False)) for one in (email, cache)))
    assert marks(capsys) == expected


def test_the_counting_breaker_and_the_starters_fail(capsys):
    run_solved("def replay", "replay(CircuitBreaker)", "replay(RateBreaker)", "sale = Sale", "def check_payment")
    assert marks(capsys) == "✗✓✗✗✓✓" + "✓✗✗✗✓✓" + "✗✗✓✗"


@pytest.mark.parametrize(
    ("old", "new", "expected"),
    [
        ("", "", "✓✓✓✓✓✓"),
        ("10", "20", "✓✓✓✓✓✓"),
        ("0.5", "0.2", "✗✓✓✓✓✓"),
        ("0.5", "1", "✓✓✓✗✓✓"),
        ("len(self._outcomes) < 10 or sum(self._outcomes) / 10", "sum(self._outcomes) / len(self._outcomes)", "✓✓✓✓✗✗"),
        ("self._outcomes.clear()", "pass", "✓✓✓✓✓✗"),
    ],
)
def test_the_replay_names_each_mistake_in_a_rate_breaker(old, new, expected, capsys):
    exec(RATE_BREAKER.replace(old, new) + "replay(RateBreaker)", run_solved("def replay"))
    assert marks(capsys) == expected


def sale(capsys, client, payment_threads, api_threads=20, window=10, recovery_time_s=4, **options):
    scope = run_solved("sale = Sale")
    exec(RATE_BREAKER.replace("10", str(window)), scope)
    scope["BULKHEAD"]["pools"][0]["threads"] = api_threads
    scope["sale"]("", CLIENTS[client], payment_threads, recovery_time_s, **options)
    return marks(capsys)


@pytest.mark.parametrize(("api_threads", "window"), [(12, 10), (20, 10), (20, 20), (40, 10)])
def test_the_sale_needs_the_breaker_inside_the_retries(api_threads, window, capsys):
    assert sale(capsys, "inside", 4, api_threads, window) == "✓✓✓✓"
    assert sale(capsys, "outside", 4, api_threads, window)[0] == "✗"


@pytest.mark.parametrize(
    ("recovery_s", "expected"), [(0, "✗✓✓✓"), (2, "✓✓✓✓"), (15, "✓✓✗✓"), (30, "✓✓✗✓"), (None, "✗")]
)
def test_the_recovery_time_can_be_too_short_or_too_long(recovery_s, expected, capsys):
    assert sale(capsys, "inside", 6, recovery_time_s=recovery_s) == expected


@pytest.mark.parametrize(
    ("client", "threads"),
    [("uncalled", 0), ("eager", 6), ("nothing", 6), ("inside", -1), ("inside", 99), ("inside", "6")],
)
def test_a_slip_in_the_sale_gets_one_line(client, threads, capsys):
    assert sale(capsys, client, threads) == "✗"


def test_five_more_seconds_of_hang_cost_another_recovery_time(capsys):
    exec(RATE_BREAKER + source('"Retry alone"'), run_solved("sale = Sale"))
    output = capsys.readouterr().out
    _, lucky_s, unlucky_s = (2.5 * row.count("#") for row in re.findall("payments down.*", output))
    assert 30 < unlucky_s - lucky_s <= 35
    assert len(re.findall("catalog, worst.*✗", output)) == 3


def test_no_design_survives_the_sale_without_a_bulkhead(capsys):
    for client, api_threads, window in product(("inside", "outside"), (12, 20, 32, 64), (2, 4, 10)):
        assert "✗" in sale(capsys, client, 0, api_threads, window, hangs_s=[45]), (client, api_threads, window)


@pytest.mark.parametrize("client", ["neither", "retry", "breaker"])
def test_no_bulkhead_makes_up_for_a_missing_pattern(client, capsys):
    for payment_threads in (0, 1, 2, 3, 4, 6, 9, 13):
        assert "✗" in sale(capsys, client, payment_threads, hangs_s=[45]), payment_threads


@pytest.mark.parametrize(("deadline_s", "ends_s"), [(10, 12), (6, 4)])
def test_the_last_attempt_can_overrun_the_deadline(deadline_s, ends_s):
    scope = run_solved("class BusyServer")
    server = scope["BusyServer"]()
    policy = {"attempts_max": 9, "base_s": 0, "cap_s": 0, "deadline_s": deadline_s, "is_retryable": bool}
    retry = scope["Retry"](**policy, clock=lambda: server.now_s, sleep=lambda s: server.spend(s, ""), uniform=max)
    with pytest.raises(scope["HTTPError"]):
        retry.call(server.upload)
    assert server.now_s == ends_s


@pytest.mark.parametrize(
    ("wait", "expected"),
    [
        ("10", "✓✗"),
        ("random.uniform(0, 20)", "✗"),
        ("random.uniform(9, 11)", "✗✓"),
        ("random.uniform(10, 10.01)", "✓✗"),
        ("random.uniform(10, 100)", "✓✗"),
        ("None", "✗"),
        ("'10'", "✗"),
        ("random.uniform(10, 12)", "✓✓"),
        ("random.randint(10, 20)", "✓✓"),
    ],
)
def test_retry_after_must_be_spread_out_above_10_s(wait, expected, capsys):
    scope = run(source("class Storage") + "\n" + source("def try_retry_after"))
    exec(source("def retry_after").replace("10", wait), scope)
    assert marks(capsys).startswith(expected)


@pytest.mark.parametrize(
    ("repairs", "expected"),
    [
        ({"queue": 10, "memory_mb": 4096}, "✗✗"),
        ({"threads": 2, "cpu_share": 0.5, "connections": 1}, "✗✗✗"),
        ({"threads": None, "cpu_share": 2, "cpu": 0.2, "queue": 0.5, "connections": 0}, "✗✗✗✗✗"),
        ({"threads": 8}, "✓✗"),
        ({"threads": 4, "cpu_share": 0.25}, "✓✓"),
        ({"threads": 12, "cpu_share": 0.15}, "✓✓"),
    ],
)
def test_the_teammates_design_has_two_repairs(repairs, expected, capsys):
    scope = run_solved("roomy = ", "def problem_with")
    capsys.readouterr()
    scope["try_each_repair"](**repairs)
    assert marks(capsys) == expected


def test_a_loop_that_stops_early_is_told_so_before_it_has_waits():
    code = source("class Retry:").replace("self._wait_after(attempt, error)", "0")
    answer = run(code.replace("attempt >= self", "attempt + 1 >= self"))["Retry"]
    assert judge("retry.attempts", answer).message == "Number of attempts: expected 3, got 2."


def test_a_breaker_without_a_lock_is_shown_its_races():
    code = source("class CircuitBreaker").replace("with self._lock", "if True")
    code = code.replace("now_s = self._clock()", "state, now_s = self._state, failed and self._clock()")
    answer = run(re.sub(r'self._state(?= == "HALF_OPEN":\s+self._change)', "state", code))["CircuitBreaker"]
    rows = judge("breaker.probe_race", answer).side_by_side["rows"]
    assert [row["column"] for row in rows if row["kind"] == "fault"] == [1]
    assert not judge("breaker.races", answer)


def test_the_teammates_design_contains_the_hang():
    assert judge("bulkhead.reports_hang", run(source("roomy = "))["roomy"])


def test_jitter_and_a_budget_cure_their_demos(capsys):
    run_solved("class Storage", "def your_client", "def budgeted")
    short, long, *told, queries = map(int, re.findall(r": +(\d+)", capsys.readouterr().out)[-7:])
    assert min(short, long) > 900
    assert told == [1000, 1000, 400, 400]
    assert queries == 163


NO_GUARD = {"ticket != self._period": "False"}
ONE_THREAD = NO_GUARD | {"with self._lock": "if True", "self._probes_running >= self._probes_max": "False"}
ADMITS_ALL = ONE_THREAD | {"self._admit_or_reject()": "pass"}
NO_LIMITS = {"self._clock() + wait_s > ends_s": "False", '"retry_after_s"': '"unused"', ", 60)": ", 9999)"}


@pytest.mark.parametrize(
    ("name", "gaps", "unwritten", "first_check", "next_check"),
    [
        ("CircuitBreaker", 6, ADMITS_ALL, "breaker.answers", "breaker.open"),
        ("CircuitBreaker", 6, ONE_THREAD, "breaker.open", "breaker.probes"),
        ("CircuitBreaker", 6, NO_GUARD, "breaker.probes", "breaker.late"),
        ("Retry", 1, NO_LIMITS | {"self._wait_after(attempt, error)": "0"}, "retry.answers", "retry.backoff"),
        ("Retry", 2, NO_LIMITS, "retry.jitter", "retry.long"),
    ],
)
def test_a_step_passes_before_the_next_is_written(name, gaps, unwritten, first_check, next_check):
    code = source(f"class {name}:")
    for block in SOLUTION_BLOCK.findall(code)[gaps:]:
        code = code.replace(block, block.partition("#")[0] + "raise NotImplementedError()\n")
    for old, new in unwritten.items():
        code = code.replace(old, new)
    answer, checks = run(code)[name], re.findall(r"\| `([\w.]+)`", source(f"`{first_check}`"))
    assert [check for check in checks if not judge(check, answer, hidden=True)] == []
    assert not judge(next_check, answer)


def test_the_starter_design_earns_nothing():
    plan = run(SOLUTION_BLOCK.sub("", source("BULKHEAD = {") + "\n"))["BULKHEAD"]
    assert plan == STARTER
    for name in names("bulkhead"):
        assert judge(name, plan).status == "not attempted"


def passes(plan, scenario):
    views = [BULKHEAD.view(plan, name) for name in [scenario] + ["month"] * (scenario == "api_surge")]
    is_met = all(one.is_met for view in views for one in view.requirements)
    assert is_met == bool(judge(f"bulkhead.{scenario}", plan))
    return is_met and views[0].budget.is_met


def test_each_disaster_breaks_the_last_fix_and_the_controls_reach_full_marks():
    steps = {
        "day": [(0, "threads", 18), (0, "memory_mb", 8192)],
        "reports_hang": ["split", (1, "connections", 6), (0, "memory_mb", 1024)],
        "report_storm": [(1, "threads", 8), (1, "queue", 20)],
        "api_surge": [(0, "queue", 24), "split", (2, "threads", 2)],
        "leak": [(1, "memory_mb", 6144)],
        "incident": [(2, "connections", 2)],
    }
    plan = STARTER
    for scenario, edits in steps.items():
        assert not passes(plan, scenario)
        for edit in edits:
            groups = BULKHEAD.view(plan, scenario).groups
            if edit == "split":
                plan = groups[0].actions[0].value
                continue
            pool, key, value = edit
            choice = next(one for group in groups for one in group.choices if one.path == ("pools", pool, key))
            assert value in [option.value for option in choice.options]
            plan = changed(plan, choice.path, value)
        assert passes(plan, scenario)
    for name in names("bulkhead"):
        assert judge(name, plan), name


def test_extreme_settings_are_valid_and_agree_with_the_checks():
    plan = run(source("BULKHEAD = {"))["BULKHEAD"]
    for choice in BULKHEAD.view(plan, "report_storm").groups[0].choices:
        for option in (*choice.options[:2], choice.options[-1]):
            passes(changed(plan, choice.path, option.value), "report_storm")


def test_a_blank_design_offers_the_starter():
    assert BULKHEAD.view({"pools": [], "routes": {}}, "day").groups[0].actions[0].value == STARTER


def test_a_new_pool_is_told_when_no_memory_is_left_for_it():
    plan = STARTER | {"pools": [{"name": "main", "threads": 20, "queue": 1000, "memory_mb": 16384}]}
    view = BULKHEAD.view(BULKHEAD.view(plan, "reports_hang").groups[0].actions[0].value, "day")
    assert "reserved all of it" in view.story


def test_more_threads_dont_survive_hung_reports():
    view = BULKHEAD.view(STARTER | {"pools": [{"name": "main", "threads": 64, "queue": 1000}]}, "reports_hang")
    assert "No free connections" in view.story


@pytest.mark.parametrize("threads", [12, 20, 32])
def test_no_queue_serves_more_than_a_long_one(threads):
    def served(queue):
        pools = [{"name": "main", "threads": threads, "queue": queue}, {"name": "reports", "threads": 8, "queue": 20}]
        plan = {"pools": pools, "routes": STARTER["routes"] | {"reports": "reports"}}
        return float(BULKHEAD.view(plan, "api_surge").requirements[0].actual.rstrip("%"))

    assert served(0) > served(1000) + 10


@pytest.mark.parametrize("language", ["en", "ru"])
@pytest.mark.parametrize(
    ("call", "answer", "expected"),
    [
        ("try_policies(*[dict(attempts_max=2, base_s=1, cap_s=1, deadline_s=1)] * 2)", "class Retry:", r"Retry"),
        ("replay(CircuitBreaker)", "class CircuitBreaker", r"CircuitBreaker\.\w+ \((task|задача) 1\)"),
        ("sale('', client)", "def s3_retryable", r"s3_retryable \((warm-up|разминка)\)"),
        ("sale('', client)", "class CircuitBreaker", r"CircuitBreaker\.\w+ \((task|задача) 1\)"),
        ("sale('', client)", "class Retry:", r"Retry\.\w+ \((task|задача) 2\)"),
    ],
)
def test_practice_names_the_unfinished_function_and_its_task(language, call, answer, expected, capsys):
    released = nbformat.read(ROOT / f"exercises/{language}/3.2-resilience/3.2-resilience.ipynb", 4).cells
    scope = run_solved() | {"client": CLIENTS["inside"]}
    for text in (answer, "sale = Sale" if call.startswith("sale") else f"def {call.partition('(')[0]}("):
        exec(next(one.source for one in released if text in one.source), scope)
    capsys.readouterr()
    exec(f"{RATE_BREAKER}\n{call}", scope)
    assert re.fullmatch(f"✗ .* {expected}.*\n", capsys.readouterr().out)


@pytest.mark.parametrize("language", ["en", "ru"])
@pytest.mark.parametrize("name", ["s3_retryable", "CircuitBreaker", "Retry", "BULKHEAD", "RateBreaker"])
def test_the_sale_names_an_answer_whose_cell_hasnt_run(language, name, capsys):
    released = nbformat.read(ROOT / f"exercises/{language}/3.2-resilience/3.2-resilience.ipynb", 4).cells
    scope = run_solved()
    exec(RATE_BREAKER + next(one.source for one in released if "sale = Sale" in one.source), scope)
    del scope[name]
    scope["sale"]("", CLIENTS["inside"])
    assert re.fullmatch(rf"✗ .* {name} \(.*\n", capsys.readouterr().out)


def test_a_lock_that_skips_the_closed_state_fails():
    code = source("class CircuitBreaker").replace(
        "with self._lock:\n            if ticket",
        'with threading.Lock() if self._state == "CLOSED" else self._lock:\n            if ticket',
    )
    answer = run(code)["CircuitBreaker"]
    assert "in the closed state too?" in judge("breaker.races", answer).message
