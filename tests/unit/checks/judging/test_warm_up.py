"""Setup that runs before grading."""

from faultlab.checks.judging import find, warm_up


def test_only_the_named_checks_are_set_up_and_a_failure_stops_nothing(monkeypatch):
    ran = []
    setups = {"a.broken": lambda: 1 / 0, "a.used": lambda: ran.append("used"), "a.other": lambda: ran.append("other")}
    monkeypatch.setattr(warm_up, "SETUPS", setups)
    warm_up.run_setups(["assert True", 'check("a.broken", X)', 'check("a.plain", X)', 'check("a.used", X)'])
    assert ran == ["used"]


def test_the_checks_that_need_servers_have_setups():
    for name in ("breaker.http", "retry.smtp_server", "retry.s3_server", "retry.redis_server"):
        assert find(name).name in warm_up.SETUPS
