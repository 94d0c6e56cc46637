"""What holds for every panel that a notebook can open, as `widgets/kit/panel.py` defines it; none is listed by hand.

A panel has to fit: question, controls and what they change are in sight together. It has to keep its secret until the
learner has made a bet. And everything in it answers, to the pointer and to the keyboard.
"""

from __future__ import annotations

import json
import re
from collections.abc import Callable, Iterator
from inspect import getfile, unwrap
from pathlib import Path

import pytest

from faultlab import widgets
from faultlab.authoring.build import ROOT
from tests.panels import (
    PANELS,
    WIDTHS,
    act_and_wait,
    evaluate,
    explore,
    flaws,
    in_page,
    misfits,
    opened,
    operate,
    picture_of,
    shared_scenario,
)
from tests.sampling import THOROUGH, sampled
from tests.touched import touches
from tests.waiting import until
from tests.workshop import Workshop, inspected, served

# The panels share their controls, so `make test-browser` operates only these, plus those that get every check.
OPERATED = ("breaker_panel", "trace_panel", "crdt_panel", "cart_merge_panel")
# Every check takes about 15 seconds more per panel, so the rest of a wide change is left to `make thorough`.
WIDENED_MAX = 3


def source_of(name: str) -> str:
    """The folder or the module of a panel's topic."""
    file = Path(getfile(unwrap(getattr(widgets, name))))
    # As in course/faultlab/widgets/quorum.
    return "/".join(file.relative_to(ROOT).parts[:4])


def widened() -> list[str]:
    """The panels that get every check: those that changed, and then a few that stand in for a change to the kit."""
    names = [name for name in PANELS if touches(source_of(name))]
    if touches("course/faultlab/widgets/kit"):
        names += [name for name in OPERATED if name not in names]
    return names[:WIDENED_MAX]


WIDENED = widened()


def is_looked_at(language: str, name: str) -> bool:
    """Russian words are the longer ones: in English a panel is looked at when it was changed, and before a release."""
    return language == "ru" or name in WIDENED


@pytest.fixture(scope="module")
def inspect(browser) -> Iterator[Callable]:
    """`inspected`, in one page without JupyterLab. The page is low, so that it paints little."""
    workshop = Workshop(PANELS[0])
    with served(workshop, still=True) as address, browser.new_page(viewport={"width": 900, "height": 800}) as page:
        page.set_default_timeout(120_000)

        def inspect_(name: str, language: str, widths: list[int]):
            workshop.name = name
            return list(
                inspected(page, address, workshop, language, widths=widths, everyStep=THOROUGH or name in WIDENED)
            )

        yield inspect_


# ---------------------------------------------------------------- it fits, and keeps its secret


LOOKS = [(language, name) for language in ("en", "ru") for name in PANELS]


@pytest.mark.parametrize(("language", "name"), sampled(LOOKS, is_looked_at, "{}-{}".format))
def test_every_scenario_fits_and_keeps_its_secret_until_the_bet(inspect, language, name):
    problems = []
    widths = WIDTHS if THOROUGH or name in WIDENED else [max(WIDTHS), min(WIDTHS)]
    for part, spec, scenarios in inspect(name, language, widths):
        asked = [scenario for scenario in scenarios if scenario["question"]]
        for scenario in scenarios:
            found = [": ".join(misfit) for misfit in misfits(scenario["looks"])]
            found += leaks(spec, scenario, asked) if scenario in asked else ()
            problems += [f"{part} {scenario['name']}, {problem}".strip() for problem in found]
        assert all(scenario["verdict"] in ("right", "wrong") and scenario["because"] for scenario in asked)
    assert not problems, "\n" + "\n".join(problems)


def leaks(spec: dict, scenario: dict, scenarios: list[dict]) -> Iterator[str]:
    """What can be seen or read before the bet, and tells what will come true."""
    if not scenario["kept"]:
        yield "before the bet: the whole picture"
    told = [scenario["because"], *(preset["watch"] for preset in spec["presets"])]
    # Words of the question and of the page tell nothing, nor does what stands there whatever comes true.
    given = [
        scenario["question"],
        scenario["params"],
        *(spec[part] for part in ("title", "controls", "words", "labels")),
    ]
    others = [other["readable"] for other in scenarios if other["answer"] != scenario["answer"]]
    outcome = tokens(scenario["because"]) - tokens(json.dumps([given, others], ensure_ascii=False))
    for text in scenario["readable"]:
        if any(sentence in text for sentence in told):
            yield f"before the bet: “{text}”"
        elif same := outcome & tokens(text):
            yield f"before the bet: “{text}” has {', '.join(sorted(same))} of “{scenario['because']}”"


def tokens(text: str) -> set[str]:
    """The stems of a text's longer words, and the numbers that somebody has measured: not vectors, nor round ones."""
    text = re.sub(r"\[[\d, ]*\]", "", text.lower())
    return set(re.findall(r"\d+[.,]\d*[1-9]\b|\d{3,}", text)) | {word[:6] for word in re.findall(r"[^\W\d_]{5,}", text)}


# ---------------------------------------------------------------- everything answers


@pytest.mark.parametrize("name", sampled(zip(PANELS), lambda name: name in OPERATED or name in WIDENED))
def test_in_a_notebook_the_keyboard_reaches_every_control_and_each_changes_what_is_drawn(notebook_page, name):
    panel = opened(notebook_page, name)
    spec, first = evaluate(panel, "(p) => [p.faultlab.spec, p.faultlab.params]")
    asks = panel.locator('[data-action="show"]').is_visible()
    if asks:
        walk_through(panel)
        panel.locator('[data-action="show"]').click()
    walk_through(panel)
    assert not flaws(panel), "with JupyterLab's styles"
    unmoved = {control["name"] for control in spec["controls"] if control.get("drawn") and control["kind"] == "slider"}
    # What has a mark in the picture is moved there, in whatever view it is.
    for tab in panel.locator("[data-view]:visible").all() if unmoved else ():
        tab.click()
        for handle in panel.locator(".fl-view:not([hidden]) [role=slider]:visible").all():
            before = evaluate(panel, "(p) => p.faultlab.params")
            ended = handle.evaluate("(mark) => mark.ariaValueNow === mark.ariaValueMax")
            handle.press("ArrowLeft" if ended else "ArrowRight")
            after = evaluate(panel, "(p) => p.faultlab.params")
            unmoved -= {name for name in unmoved if after[name] != before[name]}
    assert not unmoved, f"nothing in the picture moves these: {unmoved}"
    panel.locator("[data-view]:visible").first.click()
    unseen, followed = [], []
    told, drawn = in_page(panel, "drawn")
    for control in spec["controls"]:
        if control["kind"] == "list" or control.get("drawn"):
            continue
        if not panel.locator(f'[data-control="{control["name"]}"]').is_visible():
            panel.locator('[data-action="more"]').click()
        in_sight = picture_of(panel)
        operate(panel, control)
        followed.append(picture_of(panel) != in_sight)
        before, (told, drawn) = (told, drawn), in_page(panel, "drawn")
        if told != before[0] and drawn == before[1]:
            unseen.append(control["name"])
    assert not unseen, f"what these change is drawn nowhere: {unseen}"
    assert any(followed) or not followed, "the picture in sight follows no control"
    if spec.get("still"):
        return
    scenario = shared_scenario(panel)
    assert scenario == {"panel": spec["topic"], "params": evaluate(panel, "(p) => p.faultlab.params")}
    panel.locator('[data-action="close"]:visible').click()
    act_and_wait(panel, panel.locator('[data-action="reset"]').click)
    assert (
        evaluate(panel, "(p) => p.faultlab.params") == first
        and panel.locator('[data-action="show"]').is_visible() == asks
    )
    panel.locator('[data-action="share"]').click()
    panel.locator('[data-action="scenario"]').fill(json.dumps(scenario))
    act_and_wait(panel, panel.locator('[data-action="apply"]').click)
    assert evaluate(panel, "(p) => p.faultlab.params") == scenario["params"]
    assert not notebook_page.complaints


def walk_through(panel) -> None:
    """Check that the Tab key reaches everything, in reading order."""
    wanted = in_page(panel, "startWalk")
    for _ in range(len(wanted) + 1):
        panel.page.keyboard.press("Tab")
    reached = in_page(panel, "endWalk")
    assert {stop["name"] for stop in reached} == {stop["name"] for stop in wanted}
    regions = [stop["region"] for stop in reached]
    assert regions == sorted(regions), [stop["name"] for stop in reached]


# ---------------------------------------------------------------- on a phone


def swipe(page, x: float, y: float, right: float, down: float) -> None:
    session = page.context.new_cdp_session(page)
    for step in range(7):
        point = {"x": x + right * step / 6, "y": y + down * step / 6}
        session.send(
            "Input.dispatchTouchEvent", {"type": "touchMove" if step else "touchStart", "touchPoints": [point]}
        )
    session.send("Input.dispatchTouchEvent", {"type": "touchEnd", "touchPoints": []})


def test_on_a_phone_a_finger_drags_marks_and_time_and_still_scrolls_the_page(browser):
    with (
        served(Workshop("cash_machine", "reveal=True"), still=True) as address,
        browser.new_context(viewport={"width": 376, "height": 740}, has_touch=True) as phone,
    ):
        page = phone.new_page()
        page.goto(f"{address}/?width=360")
        panel = explore(page.locator(".fl-narrow"))
        panel.locator('[data-view="run"]').click()
        mark = panel.locator(".fl-drag").last
        before = mark.bounding_box()
        y = before["y"] + before["height"] / 2
        assert evaluate(panel, "(p) => p.querySelector('.fl-main').nextElementSibling.className") == "fl-rail"
        # Mostly upward, which would scroll the page anywhere else.
        act_and_wait(panel, lambda: swipe(page, before["x"] + before["width"] / 2, y, -30, -60))
        assert mark.bounding_box()["x"] == pytest.approx(before["x"] - 30, abs=5)
        assert page.evaluate("scrollY") == 0

        swipe(page, 300, y + 120, -100, 0)
        until(page, "() => document.querySelector('.fl-panel').faultlab.time < 30")
        time = evaluate(panel, "(p) => p.faultlab.time")
        swipe(page, 300, y + 120, -10, -150)
        until(page, "() => scrollY > 0")
        assert evaluate(panel, "(p) => p.faultlab.time") == time
