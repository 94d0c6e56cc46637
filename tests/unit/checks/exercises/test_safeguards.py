"""The checks of exercise 3.4's ungraded steps: each mistake gets its own explanation, and other designs pass."""

import pytest

from faultlab.checks import check, judging
from faultlab.checks.exercises.disaster_recovery.safeguards import solutions
from faultlab.checks.judging.cell import LATEST
from faultlab.checks.judging.in_kernel import judge_here

ANSWERS = {
    "lease.fences": ["Lease", "WAIT_S"],
    "restart.holds": ["may_send"],
    "lag_guard.rpo": ["LagGuard"],
    "rescue.payments": ["rescue"],
}
DURATIONS = "5.5\nWAIT_S = 8"
RENEW = "self.expires = max(self.expires, sent + LEASE_S)"
IS_VALID = "now < self.expires"
IS_FENCED = '"fenced" not in disk'
IS_CUT = 'message == ("cut", "east")'
REMEMBER = "self.pending[number] = now"
FORGET = "self.pending = {n: at for n, at in self.pending.items() if n > number}"
LAG = "now - min(self.pending.values(), default=now)"
NEXT_NUMBER = "max([*east, *merged]) + 1"

# An edit to the solution, and what the message must say.
MISTAKES = {
    "lease.fences": [
        (IS_VALID, "True", "Split-brain"),
        (IS_VALID, "False", "A healthy east rejects"),
        (RENEW, "pass", "A healthy east rejects"),
        (f"return {IS_VALID}", IS_VALID, "True or False"),
        (DURATIONS, "2.99\nWAIT_S = 8", "next two are lost"),
        (DURATIONS, "4.99\nWAIT_S = 8", "2 s ahead"),
        (DURATIONS, "5\nWAIT_S = 4.99", "outlasts WAIT_S"),
        (DURATIONS, "5\nWAIT_S = 6.99", "2 s behind"),
        (DURATIONS, "6.01\nWAIT_S = 8", "2 s behind"),
        ("WAIT_S = 8", "WAIT_S = 8.01", "the limit is 12 s"),
        ("WAIT_S = 8", "WAIT_S = float('inf')", "too long"),
        *(("WAIT_S = 8", f"WAIT_S = {value}", "a number") for value in ("'8 s'", "None", "-1", "float('nan')")),
        ("sent + ", "now + ", "a delay must not extend"),
        ("sent + LEASE_S", "max(sent, now - 2) + 5", "a delay must not extend"),
        (RENEW, f"if now - sent < 6: {RENEW.replace('sent +', 'now +')}", "a delay must not extend"),
        (RENEW, f"if now - sent <= 2: {RENEW}", "A healthy east rejects"),
        (RENEW, f"if sent <= now: {RENEW}", "A healthy east rejects"),
        (RENEW, f"if self.expires < 0 or now < self.expires: {RENEW}", "A healthy east rejects"),
        ("sent + LEASE_S", "int(sent) + 5", "ahead"),
        ("max(self.expires, ", "(", "must not shorten"),
        ("max(self.expires, sent + LEASE_S)", "max(self.expires, sent) + LEASE_S", "outlasts WAIT_S"),
        ('"-inf"', '"inf"', "since it booted"),
        (IS_VALID, f"self.expires < 0 or {IS_VALID}", "since it booted"),
        (IS_VALID, "now < self.expires_at", "AttributeError"),
    ],
    "restart.holds": [
        (IS_FENCED, "True", "split-brain"),
        (IS_FENCED, "False", "healthy east loses"),
        (IS_FENCED, 'not disk["fenced"]', "KeyError"),
        (IS_FENCED, 'not disk.pop("fenced", False)', "split-brain"),
        (IS_CUT, 'message == ("promote",)', "after `cut`"),
        (IS_CUT, 'message == ("use", "west")', "after `cut`"),
        (IS_CUT, 'message == "cut"', "after `cut`"),
        (IS_CUT, "True", "healthy east loses"),
        ('message != ("ping",) or ', "", "never finishes"),
        ("        disk[", "        if disk: return False\n        disk[", "repeated it"),
        ("    return", '    if message[0] == "use": disk.clear()\n    return', "split-brain"),
        ('["fenced"] = True', '["fenced"] = True\n    disk = dict()', "split-brain"),
        ("message, disk)", "message, _, disk={})", "Keep all state in `disk`"),
        ("return ", "", "True or False"),
    ],
    "lag_guard.rpo": [
        (f"{LAG} < 60", "True", "breaks the RPO"),
        (f"{LAG} < 60", "False", "rejects an order"),
        (f"return {LAG} < 60", f"return {LAG} - 2", "True or False"),
        ("< 60", "<= 60", "at a lag of 60 s"),
        ("< 60", "< 59.9", "only 59.98"),
        (LAG, f"round({LAG})", "only 59.5 s"),
        ("= now\n", "= int(now)\n", "rejects an order"),
        ("min(", "max(", "oldest unacknowledged order is number 1"),
        (LAG, "len(self.pending)", "breaks the RPO"),
        ("default=now", "default=0", "covers every order"),
        (", default=now", "", "ValueError"),
        ("n > number", "n != number", "covers every order"),
        ("n > number", "n >= number", "covers every order"),
        ("n > number", "False", "breaks the RPO"),
        ("n: at for", "n: now for", "breaks the RPO"),
        (FORGET, "pass", "covers every order"),
        (FORGET, "self.pending = dict(list(self.pending.items())[number:])", "breaks the RPO"),
        (FORGET, "for n in range(min(self.pending), number + 1): del self.pending[n]", "ValueError"),
        (REMEMBER, f"{REMEMBER}; self.pending.pop(number - 1000, None)", "breaks the RPO"),
        (REMEMBER, f"if len(self.pending) < 1000: {REMEMBER}", "breaks the RPO"),
        ("def __init__(self):\n        self.pending = {}", "pending = {}", "keep all state in `self`"),
    ],
    "rescue.payments": [
        ("return merged, refunds", "return west, []", "exactly one order"),
        ("return merged, refunds", "pass", "not None"),
        (" or payment in refunds", "", "not ['cat', 'cat']"),
        ("(payment, site) in merged.values() or ", "", "refunds must be"),
        ("in merged.values()", "in west.values()", "but it has 2"),
        ("site in sold", "False", "sold to both"),
        ("site in sold", "True", "exactly one order"),
        ("refunds.append(payment)", "refunds.append(site)", "refunds must be"),
        (NEXT_NUMBER, "len(merged) + 1", "must stay"),
        (NEXT_NUMBER, "max(merged, default=0) + 1", "took number"),
        (NEXT_NUMBER, "max([*east, *west]) + 1", "but it has 0"),
        (NEXT_NUMBER, "1000 + len(merged)", "must stay"),
        (NEXT_NUMBER, "payment", "isn't an order number"),
        ("dict(west)", "dict(east)", "must stay"),
    ],
}
ALTERNATIVES = {
    "lease.fences": [
        solutions.LEASE.replace(DURATIONS, "5\nWAIT_S = 7"),
        solutions.LEASE.replace(DURATIONS, "6\nWAIT_S = 8").replace("now <", "now <="),
        solutions.LEASE.replace(DURATIONS, "5.1\nWAIT_S = 7.1").replace('float("-inf")', "0"),
        solutions.LEASE.replace("sent + LEASE_S", "min(sent + 5, now + 3)"),
        """
WAIT_S = 7.5
class Lease:
    def __init__(self): self.stamps = []
    def on_ping(self, stamp, local): self.stamps.append(stamp)
    def may_write(self, local): return any(local - stamp < 5.25 for stamp in self.stamps)
""",
    ],
    "restart.holds": [
        solutions.MAY_SEND.replace(IS_CUT, 'message != ("ping",)'),
        """
def may_send(message, disk):
    disk.setdefault("log", []).append(message[0])
    return not (message[0] == "ping" and "cut" in disk["log"])
""",
        """
def may_send(message, disk):
    if message == ("ping",):
        return disk.get("phase", "watching") == "watching"
    disk["phase"] = message[0]
    return True
""",
    ],
    "lag_guard.rpo": [
        """
from collections import deque
class LagGuard:
    def __init__(self): self.queue = deque()
    def on_order(self, number, now): self.queue.append((number, now))
    def on_ack(self, number, now):
        while self.queue and self.queue[0][0] <= number: self.queue.popleft()
    def may_commit(self, now): return not self.queue or now < self.queue[0][1] + 60
""",
        """
class LagGuard:
    def __init__(self): self.times, self.acked = [], 0
    def on_order(self, number, now): self.times.append(now)
    def on_ack(self, number, now): self.acked = max(self.acked, number)
    def may_commit(self, now): return self.acked == len(self.times) or now - self.times[self.acked] < 60
""",
        """
class LagGuard:
    def __init__(self): self.last_at, self.acked = {}, 0
    def on_order(self, number, now): self.last_at[now] = number
    def on_ack(self, number, now): self.acked = max(self.acked, number)
    def may_commit(self, now): return all(n <= self.acked for at, n in self.last_at.items() if now - at >= 60)
""",
    ],
    "rescue.payments": [
        solutions.RESCUE.replace("+ 1]", "+ 100]"),
        solutions.RESCUE.replace("dict(west)", "west"),
        """
def rescue(east, west):
    buyers, merged, refunds = {site: payment for payment, site in west.values()}, dict(west), set()
    for number, (payment, site) in sorted(east.items()):
        if site not in buyers:
            buyers[site] = payment
            merged[max(*east, *merged) + 1 if number in merged else number] = (payment, site)
        elif buyers[site] != payment:
            refunds.add(payment)
    return merged, refunds
""",
    ],
}


def solution_to(name):
    return solutions.SOLUTIONS[ANSWERS[name][0]].code


def defined_by(code):
    scope = {"__name__": "answer", "check": check}
    exec(code, scope)
    return scope


def verdict_on(name, code):
    scope = defined_by(code)
    return judge_here(judging.find(name), ANSWERS[name], scope, scope, hidden=False)


@pytest.mark.parametrize("name", ANSWERS)
def test_the_solution_and_other_designs_pass(name):
    for code in [solution_to(name), *ALTERNATIVES[name]]:
        assert (verdict := verdict_on(name, code)), f"{code}\n{verdict}"


@pytest.mark.parametrize(("name", "old", "new", "cause"), [(n, *edit) for n in MISTAKES for edit in MISTAKES[n]])
def test_a_mistake_fails_with_its_cause(name, old, new, cause):
    assert old in solution_to(name)
    verdict = verdict_on(name, solution_to(name).replace(old, new))
    assert verdict.status == judging.WRONG
    assert cause in verdict.message


def test_a_guard_that_believes_a_stale_acknowledgment_is_told_so():
    code = ALTERNATIVES["lag_guard.rpo"][1].replace("max(self.acked, number)", "number")
    assert "arrived out of order" in verdict_on("lag_guard.rpo", code).message


@pytest.mark.parametrize("name", ANSWERS)
def test_a_cards_snippet_reproduces_its_failure(name):
    old, new, _cause = MISTAKES[name][0]
    code = solution_to(name).replace(old, new)
    verdict = verdict_on(name, code)
    assert "case=" in verdict.snippet
    with pytest.raises(judging.CheckFailed) as failure:
        defined_by(f"{code}\n{verdict.snippet}")
    assert verdict.message in str(failure.value)


def test_a_passing_card_promises_no_hidden_cases(capsys):
    defined_by(f"{solutions.LAG_GUARD}\ncheck('lag_guard.rpo', LagGuard)")
    assert LATEST.pop("lag_guard.rpo").message == ""
    assert capsys.readouterr().out.startswith("✓")
