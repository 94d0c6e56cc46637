"""The on-call drill on the site, with Python in the browser. `test_first_grade.py` plays one in JupyterLab."""

import re
from pathlib import Path

from tests import axe
from tests.journeys import expect
from tests.waiting import until

# The height limit by window width. The panel is 32 px narrower, and a phone has no limit.
HEIGHTS = {880: 720, 672: 900, 360: float("inf")}
IDLE = "!document.querySelector('.fl-oncall').faultlab.link.busy"
OVERFLOWING = """(panel) => [...panel.querySelectorAll("button, p, figure, table")]
  .filter((node) => node.scrollWidth > node.clientWidth + 1
    || node.getBoundingClientRect().right > panel.getBoundingClientRect().right)
  .map((node) => node.textContent)"""


def click(drill, action):
    drill.locator(f'[data-action="{action}"]').click()
    until(drill.page, IDLE)


def test_a_visitor_follows_the_front_pages_hints_and_shares_the_run(visitor, site, photograph):
    visitor.context.grant_permissions(["clipboard-read", "clipboard-write"])
    visitor.goto(f"{site}/en/index.html")
    drill = visitor.locator(".fl-oncall")
    labels = drill.locator(".oc-change-label")
    expect(labels.first).to_be_attached()
    assert set(labels.all_text_contents()) <= {"deploy", "config push", "changes"}
    drill.get_by_role("button", name="Take the page").press("Enter")
    expect(drill.get_by_role("button", name="Continue")).to_be_focused()
    for hinted in ("payments", "By zone", "By version", "Changes"):
        drill.locator("[data-hinted]", has_text=hinted).click()
    expect(drill.locator(".oc-hint")).to_contain_text("Find the deploy")
    version = re.search(r"v\d+", drill.locator(".oc-hint").inner_text())[0]
    drill.locator("li", has_text=version).get_by_role("button", name="Roll back").click()
    click(drill, "faster")
    drill.locator("[data-hinted]", has_text="End the drill").click()
    expect(drill.locator(".oc-score b")).to_have_text("100")
    visitor.reload()
    expect(drill.locator(".oc-score b")).to_have_text("100")
    photograph(visitor, "drill-debrief")
    with visitor.expect_download() as download:
        click(drill, "postmortem")
    assert "(c5) (takes 120 s): it helped." in Path(download.value.path()).read_text("utf-8")
    results = drill.locator(".oc-results td").all_text_contents()

    click(drill, "share")
    expect(drill).to_contain_text("Copied")
    link = visitor.evaluate("navigator.clipboard.readText()")
    visitor.goto(link.replace("seed=1", "seed=<b>"))
    click(drill, "start")
    expect(drill.locator(".oc-hint")).to_contain_text("This link is broken. The seed must be a whole number")
    visitor.goto(link)
    click(drill, "shared")
    expect(drill.locator(".oc-results td")).to_have_text(results)

    visitor.goto(f"{site}/en/index.html")
    drill.evaluate("({ faultlab: drill }) => { drill.start('medium', { seed: 1 }); drill.end(); }")
    expect(drill.locator(".oc-question")).to_be_visible()
    visitor.reload()
    expect(drill.locator(".oc-question")).to_be_visible()


def test_an_unguided_drill_runs_pauses_and_fits_in_russian(visitor, site):
    visitor.set_viewport_size({"width": 880, "height": 900})
    visitor.emulate_media(color_scheme="dark")
    visitor.goto(f"{site}/ru/on-call.html#drill=noisy-tenant&seed=2")
    drill = visitor.locator(".fl-oncall")
    click(drill, "start")
    clock = drill.locator("[data-clock]")
    expect(clock).not_to_have_text("+0:00")
    drill.locator('[data-command="drain zone-a"]').dblclick()
    click(drill, "play")
    paused_at = clock.inner_text()
    expect(drill.locator(".oc-log li")).to_have_count(1)

    errors = drill.locator(".oc-chart", has_text="Ошибки")
    now = errors.locator("figcaption b").inner_text()
    errors.locator("svg").first.click(position={"x": 60, "y": 50})
    visitor.mouse.move(0, 0)
    expect(errors.locator("figcaption b")).to_have_text("0%")
    assert now != "0%"
    click(drill, "node primary")
    drill.locator('[data-command="failover"]').click()
    expect(drill.locator('[data-command="failover"]')).to_contain_text("ещё раз")
    expect(drill.locator(".oc-log li")).to_have_count(1)

    def check(action):
        click(drill, action)
        assert drill.evaluate(OVERFLOWING) == [], action
        assert drill.bounding_box()["height"] <= HEIGHTS[visitor.viewport_size["width"]], action

    for width in HEIGHTS:
        visitor.set_viewport_size({"width": width, "height": 900})
        for action in ("node gateway", "split client", "node replica", "node accounts", "node workers"):
            check(action)
        for action in ("node replica", "compare", "range 4", "node gateway", "compare", "range 0", "node workers"):
            check(action)
        for action in ("tab team", "tab changes", "tab traces", "tab logs"):
            check(action)
            assert width != 880 or axe.violations(visitor.main_frame, ".fl-oncall") == []
    drill.get_by_role("searchbox").press_sequentially("<i> 503")
    expect(drill.get_by_role("searchbox")).to_have_value("<i> 503")
    expect(drill.locator("tbody tr")).to_have_count(0)
    expect(clock).to_have_text(paused_at)
    click(drill, "reply")
    for topic in ("owner workers", "senior"):
        drill.locator(f'[data-topic="{topic}"]').click()
        expect(drill.locator(f'[data-topic="{topic}"]')).to_have_attribute("data-pending", "")
    expect(clock).to_have_text(paused_at)
    click(drill, "faster")
    expect(drill.locator(".oc-messages")).to_contain_text(re.compile("Владелец workers.*Старший коллега"))
    click(drill, "play")
    click(drill, "end")
    drill.get_by_role("button", name="Всё равно завершить").click()
    expect(drill.locator(".oc-question > p")).to_be_in_viewport()
    expect(drill.locator(".oc-debrief")).to_have_count(0)
    drill.get_by_role("button", name="Шумный сосед").click()
    expect(drill).to_contain_text("Причина названа верно")
    check("tab debrief")
    visitor.set_viewport_size({"width": 880, "height": 900})
    check("tab debrief")
    assert axe.violations(visitor.main_frame, ".fl-oncall") == []


def test_a_reload_keeps_the_run_and_the_next_drill_is_one_that_has_not_been_played(visitor, site, photograph):
    visitor.set_viewport_size({"width": 880, "height": 900})
    visitor.goto(f"{site}/en/on-call.html")
    drill = visitor.locator(".fl-oncall")
    expert = drill.evaluate("(panel) => panel.faultlab.spec.kinds.expert")
    expert.remove("returning-leak")
    visitor.evaluate("(kinds) => kinds.forEach((kind) => faultlabDrillStorage.markPlayed(null, kind))", expert)
    click(drill, "expert")
    drill.locator('[data-command="throttle tax-app"]').click()
    for action in ("play", "node accounts", "compare", "node payments", "range 1"):
        click(drill, action)
    expect(drill.locator(".oc-column > b")).to_have_text(["accounts", "payments"])
    photograph(visitor, "drill-compare")
    before = drill.locator(".oc-body, .oc-header, .oc-footer").all_text_contents()

    visitor.reload()
    expect(drill.locator(".oc-body, .oc-header, .oc-footer")).to_have_text(before)
    click(drill, "tab changes")
    expect(drill.locator(".oc-diff ins")).to_have_count(6)
    photograph(visitor, "drill-changes")
    drill.evaluate("(panel) => panel.faultlab.end()")
    drill.get_by_role("button", name="A leak that comes back").click()
    expect(drill.locator('[data-mark="diagnosis"]')).to_contain_text("You diagnosed it correctly")
    expect(drill.locator('[data-mark="cleanup"]')).to_contain_text("hand it over: Throttle tax-app")
    photograph(visitor, "drill-marks")
    assert drill.bounding_box()["height"] <= HEIGHTS[880]

    click(drill, "choose")
    expect(drill.locator('[data-action="expert"]')).to_have_text("expert (10/10)")
    photograph(visitor, "drill-levels")
    # The reply to the first start comes after the second, and mustn't replace its seed.
    drill.evaluate("(panel) => { panel.faultlab.start('hard'); panel.faultlab.startNext(); }")
    until(visitor, IDLE)
    assert drill.evaluate("({ faultlab: drill }) => drill.view.seed === drill.state.seed")
    drill.evaluate("(panel) => panel.faultlab.chooseLevel()")
    click(drill, "next")
    assert "drill=easy" in visitor.url

    # Opening a link replays its actions.
    visitor.goto(f"{site}/en/on-call.html#drill=hard&seed=6&actions=10:00+failover")
    click(drill, "shared")
    expect(drill.locator(".oc-score b")).to_have_text("73")
    expect(drill.locator(".oc-results tbody tr").last.locator("td")).to_have_text(["2,249", "0", "2,337"])
