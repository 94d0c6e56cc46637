"""A panel's opening view: guided steps, the cluster, and Explore. The page's clock is simulated."""

from itertools import pairwise

import pytest

from faultlab.sim import Node, simulate
from faultlab.widgets import trace_panel
from tests.panels import PANELS, act_and_wait, evaluate, press
from tests.sampling import sampled
from tests.workshop import Workshop, open_panel, served

# Replaces the browser's animation frames, so that playback moves only when a script calls `advance(ms)`.
MANUAL_FRAMES = """{
  const pending = new Map();
  let [id, now] = [0, 0];
  window.requestAnimationFrame = (call) => { pending.set(++id, call); return id; };
  window.cancelAnimationFrame = (id) => pending.delete(id);
  window.advance = (ms) => {
    const calls = [...pending.values()];
    pending.clear();
    now += ms;
    for (const call of calls) call(now);
  };
}"""
WATCH = """(panel) => {
  const frames = [];
  while (panel.faultlab.guide.playing && frames.length < 1000) {
    advance(200);
    frames.push({
      step: panel.querySelector("[aria-current]").textContent,
      message: panel.querySelector(".fl-flight-head")?.getAttribute("transform"),
      timer: parseFloat(panel.querySelector('[data-spot="node-B"] .fl-timer').getAttribute("stroke-dasharray")),
    });
  }
  return frames;
}"""

# Plays a whole run, and describes the picture in the frame in which each caption appears.
CAPTIONS = """(panel) => {
  const { guide, views, timeline } = panel.faultlab;
  const texts = (selector) => [...views.node.querySelectorAll(selector)].map((node) => node.textContent);
  const animations = () => views.node.getAnimations({ subtree: true });
  const describe = () => ({
    caption: guide.caption.textContent.replaceAll("\\u00a0", " "),
    time: timeline?.time ?? null,
    texts: texts(".fl-view:not([hidden]) svg text").sort(),
    // Shorter ones only fade in what has already happened, such as a callout.
    animations: timeline ? 0 : animations().filter(({ effect }) => effect.getComputedTiming().endTime > 400).length,
    leaders: texts(".fl-node[data-lead] > text"),
    down: texts(".fl-node[data-down] > text"),
  });
  const appeared = [];
  guide.show(-1);
  let caption = guide.caption.textContent;
  for (let frame = 0; frame < 3000 && (guide.playing || !guide.finished); frame++) {
    if (guide.playing) {
      for (const animation of animations()) animation.currentTime += 200;
      advance(200);
    } else guide.play();
    if (caption !== guide.caption.textContent) appeared.push({ ...describe(), step: guide.index });
    caption = guide.caption.textContent;
  }
  for (const one of appeared) {
    guide.show(one.step);
    for (const ms of [0, 5000]) advance(ms);  // a picture may have a clock of its own
    one.still = describe();
  }
  return appeared;
}"""


class Greeter(Node):
    def on_start(self, ctx):
        for peer in ctx.peers:
            ctx.send(peer, "hello")

    def on_message(self, ctx, sender, message):
        self.greeted = True


@pytest.fixture(scope="module")
def raft(browser):
    workshop = Workshop("raft")
    with served(workshop, still=True) as address, browser.new_page(viewport={"width": 900, "height": 800}) as page:
        page.add_init_script(MANUAL_FRAMES)

        def show(arguments='preset="stale_leader"', motion="no-preference", name="raft_panel"):
            workshop.name, workshop.arguments = name, arguments
            page.emulate_media(reduced_motion=motion)
            open_panel(page, address)
            return page.locator(".fl-panel")

        yield show


def watch(panel):
    return evaluate(panel, WATCH)


def caption(panel):
    return panel.locator(".fl-caption").inner_text()


def test_a_panel_opens_on_the_situation_in_the_question_and_explore_has_the_rest(raft):
    panel = raft()
    actions = panel.locator("[data-action]:visible").evaluate_all("(all) => all.map((one) => one.dataset.action)")
    assert actions == ["preset", "explore", "full-screen", "show", "guide"]
    assert panel.locator(".fl-scenarios option:checked").text_content() == "Isolated leader"
    assert panel.locator(".fl-caption").is_hidden(), "the question tells the story so far"
    assert panel.locator(".fl-node[data-lead] > text").all_text_contents() == ["A", "B"]
    assert panel.locator(".fl-barrier").get_attribute("d").count("M") == 1
    panel.get_by_role("button", name="Explore").click()
    assert panel.get_by_role("tab").all_inner_texts()[:2] == ["Cluster", "Timeline"]
    assert panel.get_by_label("Pre-vote").is_visible()


def magnification(panel):
    return panel.locator(".fl-view:visible svg").evaluate("(svg) => svg.getScreenCTM().a")


def test_the_opening_view_is_magnified_unless_the_window_is_too_short(raft):
    panel = raft('preset="stale_leader", reveal=True')
    assert 1 < magnification(panel) <= 1.2
    assert panel.bounding_box()["height"] <= 720
    panel.get_by_role("button", name="Explore").click()
    assert magnification(panel) == 1
    window = panel.page.viewport_size
    panel.page.set_viewport_size(window | {"height": 600})
    try:
        assert magnification(raft()) == 1
    finally:
        panel.page.set_viewport_size(window)


def test_before_the_prediction_playback_stops_at_the_question(raft):
    panel = raft()
    panel.get_by_role("button", name="How we got here").click()
    frames = watch(panel)
    assert list(dict.fromkeys(frame["step"] for frame in frames)) == list("12345")
    election = [frame for frame in frames if frame["step"] == "4"]
    timer = [frame["timer"] for frame in election[1:6]]
    assert timer == sorted(set(timer), reverse=True), "B's timer runs down"
    places = [frame["message"] for frame in frames if frame["step"] == "1"]
    assert sum(before != after for before, after in pairwise(places)) >= 8, "messages travel"


def test_on_a_phone_pause_takes_the_place_of_the_button_that_started_the_setup(raft):
    panel = raft()
    panel.evaluate("(p) => { p.parentElement.style.width = '360px'; p.faultlab.fit(); }")
    before = panel.get_by_role("button", name="How we got here").bounding_box()
    panel.get_by_role("button", name="How we got here").dispatch_event("click")
    assert panel.get_by_role("button", name="Pause").bounding_box()["y"] == pytest.approx(before["y"], abs=2)
    assert panel.get_by_role("button", name="Skip prediction").is_hidden()
    watch(panel)
    assert panel.get_by_role("button", name="Skip prediction").is_visible()


def test_a_prediction_plays_up_to_the_key_moment_and_marks_it(raft):
    panel = raft()
    panel.get_by_role("button", name="It's overwritten").click()
    assert watch(panel)[0]["step"] == "6"
    assert "B overwrites Bob's entry on A" in caption(panel)
    assert panel.locator("[data-focus] .fl-strong").all_text_contents() == ["✓ Cid's write"]
    assert panel.locator("[data-gone] .fl-strong").all_text_contents() == ["Bob's write"]
    assert panel.locator(".fl-finding").inner_text() == "You predicted: It's overwritten"
    panel.get_by_role("button", name="Continue").click()
    watch(panel)
    assert "Correct." in panel.locator(".fl-finding").inner_text()
    assert caption(panel).endswith("it can't commit them without a quorum.")
    assert panel.get_by_role("button", name="Replay").is_visible()


# Between them, these move in every way: along a trace, along a timeline, with CSS, and with their own clock.
MOVING = ("paxos_panel", "breaker_panel", "quorum_panel", "timeouts_panel")


@pytest.mark.parametrize("name", sampled(zip(PANELS), lambda name: name in MOVING))
def test_when_a_caption_appears_the_picture_already_shows_its_step(raft, name):
    panel = raft("", name=name)
    evaluate(panel, "(p) => p.faultlab.reveal(null)")
    appeared = evaluate(panel, CAPTIONS)
    assert appeared[-1]["caption"] == appeared[-1]["still"]["caption"]
    for seen in appeared:
        if seen["caption"] == seen["still"]["caption"]:  # otherwise it's a preface, which has no still
            assert seen["time"] == pytest.approx(seen["still"]["time"]), seen["caption"]
            assert seen["texts"] == seen["still"]["texts"], seen["caption"]
            assert seen["animations"] == 0, seen["caption"]


def test_a_crash_is_captioned_when_the_node_is_down_and_an_election_when_it_has_the_crown(raft):
    # This run has so many steps that each fault shares one with what follows it.
    faults = [("crash", "A", 1.0), ("restart", "A", 2.0), ("crash", "B", 2.2), ("restart", "B", 2.7)]
    arguments = [{"kind": kind, "node": node, "at_s": at_s} for kind, node, at_s in faults]
    appeared = evaluate(raft(f'preset="old_term", reveal=True, faults={arguments}'), CAPTIONS)
    crashes = [seen for seen in appeared if "crashes" in seen["caption"]]
    assert [(seen["caption"].partition(" leader")[0], seen["down"], seen["leaders"]) for seen in crashes] == [
        ("A crashes.", ["A"], []),
        ("A crashes. B is elected", ["A"], ["B"]),
        ("A restarts. B crashes.", ["B"], []),
        ("A restarts. B crashes. A is elected", ["B"], ["A"]),
    ]


def test_the_messages_of_a_broadcast_leave_one_after_another(raft):
    panel = raft('preset="old_term", reveal=True')
    count = """(p, at) => {
      p.faultlab.guide.show(0);
      p.faultlab.guide.seek(p.faultlab.guide.step.since + at);
      return p.querySelectorAll(".fl-flight-head[data-flying]").length;
    }"""
    assert [evaluate(panel, count, at_s) for at_s in (0.0004, 0.0012, 0.002, 0.009)] == [1, 2, 3, 4]


def test_with_reduced_motion_each_click_shows_one_still_step(raft):
    panel = raft(motion="reduce")
    panel.get_by_role("button", name="It's overwritten").click()
    assert watch(panel) == [] and caption(panel).startswith("Cid sends B a write.")
    panel.get_by_role("button", name="Continue").press("Enter")
    assert watch(panel) == [] and caption(panel) == "The network heals."
    assert panel.page.evaluate("document.getAnimations().length") == 0


def test_crashing_the_leader_at_the_end_plays_the_election_that_follows(raft):
    panel = raft('preset="stale_leader", reveal=True')
    act_and_wait(panel, press(panel, "crash B").click)
    watch(panel)
    assert panel.locator(".fl-node[data-down] > text").all_text_contents() == ["B"]
    assert panel.locator(".fl-node[data-lead] > text").all_text_contents() == ["A"]


def test_cutting_a_second_link_keeps_the_first_one_cut(raft):
    panel = raft('part="elections", reveal=True')
    act_and_wait(panel, lambda: press(panel, "cut the link A–B").press("Enter"))
    watch(panel)
    assert panel.locator(".fl-wire[data-cut]").count() == 2
    assert panel.locator(".fl-barrier").get_attribute("d").count("M") == 1


def test_after_a_learners_fault_the_caption_says_how_the_run_ends(raft):
    panel = raft('part="elections", reveal=True')
    act_and_wait(panel, press(panel, "crash B").click)
    watch(panel)
    panel.get_by_role("button", name="Result").click()
    watch(panel)
    assert caption(panel) == "The cluster has no leader."


def test_the_last_step_offers_one_control_which_explore_takes_back(raft):
    panel = raft('part="elections", reveal=True')
    act_and_wait(panel, panel.locator(".fl-guide").get_by_role("switch").click)
    assert caption(panel).startswith("No new leader was elected")
    panel.get_by_role("button", name="Explore").click()
    assert panel.locator(".fl-rail").get_by_role("switch").is_checked()


def test_a_trace_without_a_question_announces_its_result_only_at_the_end(browser):
    workshop = Workshop("trace")
    key = workshop.add(trace_panel(simulate({"A": Greeter, "B": Greeter}, until_s=1), start=0))
    with served(workshop, still=True) as address, browser.new_page(reduced_motion="reduce") as page:
        page.add_init_script("window.results = 0; addEventListener('faultlab-result', () => results++)")
        open_panel(page, address, key=key)
        page.get_by_role("button", name="Play").click()
        assert page.evaluate("results") == 0
        page.get_by_role("button", name="Result").click()
        assert page.evaluate("results") == 1
