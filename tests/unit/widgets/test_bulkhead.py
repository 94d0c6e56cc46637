"""The bulkhead panel's data: it shows what the simulator did, and a learner's design takes the place of the pools."""

from __future__ import annotations

import json

import pytest

from faultlab.i18n import use_language
from faultlab.models.bulkhead import SERVED, erlang_b, office_day, one_pool, simulate, three_pools
from faultlab.widgets import bulkhead as widget
from faultlab.widgets.bulkhead import API, DURATION_S, at_steps, bulkhead_panel, measured_blocking

DESIGN = {
    "pools": [
        {"name": "front", "threads": 40, "queue": 20},
        {"name": "heavy", "threads": 10, "queue": 5, "cpu_share": 0.4},
    ],
    "routes": {"api": "front", "admin": "front", "reports": "heavy"},
}


@pytest.fixture(scope="module")
def view():
    use_language("en")
    return bulkhead_panel().view


def lane(view, key):
    return next(one for one in view["lanes"] if one["key"] == key)


def test_the_default_run_is_the_office_day_of_the_chapter(view):
    for key, design in (("own", three_pools()), ("shared", one_pool())):
        api = simulate(design, office_day(), seed=1).classes[API]
        assert lane(view, key)["api"] == [api.arrived - api.served, api.arrived]
    assert lane(view, "own")["api"][0] == 0 < lane(view, "shared")["api"][0]


def test_a_pools_threads_are_idle_whenever_they_are_not_busy(view):
    for one in view["lanes"]:
        for pool in one["pools"]:
            busy_s = pool["busy_mean"] * DURATION_S
            assert pool["idle_thread_s"] == pytest.approx(pool["threads"] * DURATION_S - busy_s, abs=3)


def test_counts_at_the_cursor_are_those_of_that_moment():
    assert at_steps([(0.0, 0.5), (0.25, 100.0)])[:4] == [1, 2, 1, 1]
    assert at_steps([(0.1, 0.2)])[:2] == [0, 0]
    assert at_steps([(50.0, 60.0)])[-1] == 0


def test_the_measured_blocking_agrees_with_erlangs_formula():
    for servers in (10, 50):
        runs = [measured_blocking(servers, 1.0, seed) for seed in range(10)]
        right = [abs(share - erlang_b(servers, servers)) <= give_or_take for share, give_or_take in runs]
        assert sum(right) >= 8
        assert sum(share for share, _ in runs) / 10 == pytest.approx(erlang_b(servers, servers), abs=0.015)
    assert measured_blocking(20, 0.2, seed=3) == (0, 0)


def test_the_answers_are_computed_and_are_among_the_options():
    for language in ("en", "ru"):
        use_language(language)
        panel = bulkhead_panel()
        asked = [panel.spec["question"]] + [p["question"] for p in panel.spec["presets"] if p["question"]]
        for question in asked:
            answer = panel.view["answers"][question["name"]]
            assert answer["answer"] in [option["value"] for option in question["options"]]
            assert answer["because"]


def test_each_preset_shows_what_its_sentence_says():
    panel = bulkhead_panel()
    views = {p["name"]: bulkhead_panel(**p["params"]).view for p in panel.spec["presets"]}
    came = {name: {q: a["answer"] for q, a in view["answers"].items()} for name, view in views.items()}
    assert came["hang"]["main"] == "later"
    assert came["short"]["share"] == "none"
    assert came["surge"]["surge"] == "shared"
    assert came["cpu"]["cpu"] == "slower"
    assert came["night"]["idle"] == "nearly"
    assert all(one["api"][0] == 0 for one in views["office"]["lanes"])
    assert all(len(json.dumps(view)) < 60_000 for view in views.values())


def test_dividing_the_cpu_makes_the_api_quick_again():
    slow, quick = (
        bulkhead_panel(hang_s=0, reports_cpu_ms=1000, api_cpu_ms=15, cpu_shares=shares).view["answers"]["cpu"]
        for shares in (False, True)
    )
    assert (slow["answer"], quick["answer"]) == ("slower", "same")


def test_a_learners_design_stands_in_for_the_three_pools():
    panel = bulkhead_panel(DESIGN)
    own, shared = panel.view["lanes"]
    assert [pool["name"] for pool in own["pools"]] == ["front", "heavy"]
    assert [pool["threads"] for pool in shared["pools"]] == [50]
    controls = {control["name"] for control in panel.spec["controls"]}
    assert "api_threads" not in controls
    for preset in panel.spec["presets"]:
        assert set(preset["params"]) <= controls


@pytest.mark.parametrize(
    ("design", "says"),
    [
        ({}, "'pools' and 'routes'"),
        ({"pools": [{"name": "a", "threads": 0}], "routes": {}}, "PoolSpec('a').threads is 0"),
        ({"pools": [{"name": "a", "threads": 3}], "routes": {"api": "a"}}, "no route for"),
        (7, "the design must be a dict"),
    ],
)
def test_a_broken_design_is_one_line_and_the_shared_pool_stays(design, says):
    view = bulkhead_panel(design).view
    assert says in view["notice"]
    assert "\n" not in view["notice"]
    assert [one["key"] for one in view["lanes"]] == ["shared"]


def test_one_design_alone_can_be_shown():
    assert bulkhead_panel(shown="own").view["shown"] == ["own"]
    assert bulkhead_panel(DESIGN, shown="own").view["shown"] == ["yours"]
    assert bulkhead_panel({}, shown="own").view["shown"] == ["shared"]


def test_the_panel_speaks_russian():
    use_language("ru")
    panel = bulkhead_panel()
    words = json.dumps([panel.spec["question"], panel.spec["presets"], panel.view["log"]], ensure_ascii=False)
    assert "В общем пуле ошибкой завершилось" in panel.view["answers"]["share"]["because"]
    assert "The " not in words
    assert panel.view["columns"] == ["Раздельные пулы", "Общий пул"]


def test_the_result_derives_the_time_of_the_first_error():
    assert bulkhead_panel().view["guide"][-1]["says"] == "80 threads ÷ 8/s ≈ 10 s"


@pytest.mark.parametrize("reports_threads", [20, 90], ids=["queued", "killed"])
def test_the_panels_shortcuts_give_the_same_run_as_the_public_simulation(reports_threads):
    scenario = office_day(api_rate_per_s=20)
    design = three_pools(5, reports_threads, 2)
    result = simulate(design, scenario, seed=3)
    assert bool(result.pools["reports"].kills) == (reports_threads == 90)
    shown = widget._run("own", "Own", design, scenario, seed=3)
    assert shown.result.classes == result.classes
    assert sorted(shown.lost) == sorted((kind, at_s) for kind, at_s, fate, _ in result.requests if fate != SERVED)
    for name in design.routes:
        assert shown.busy[name, name] == at_steps([slot[2:4] for slot in result.slots if slot[0] == name])
        assert shown.waiting[name] == at_steps([wait[1:] for wait in result.waits if wait[0] == name])


def test_a_restart_after_running_out_of_memory_is_explained():
    # 82 stuck reports of 200 MB each don't fit in 16 GB, but 80 do.
    assert bulkhead_panel(api_threads=50).view["notice"] is None
    assert bulkhead_panel(api_threads=52).view["notice"].startswith("Shared pool: a pool ran out of memory")
