"""The site's Python starts from its snapshot, falls back if it can't, and survives a bug of Pyodide's."""

from __future__ import annotations

import json

import pytest

from tests.sampling import sampled

# Starts a page's Python in a worker, as the site does, and runs each source in it. An error is that source's result.
START = """([site, sources]) => new Promise((resolve, reject) => {
  const script = `import("${site}/python-current/start.mjs").then(async ({ start }) => {
    const python = await start("page");
    const values = [];
    for (const source of ${JSON.stringify(sources)}) values.push(await python.runPythonAsync(source).catch(String));
    postMessage({ values });
  }).catch((error) => postMessage({ error: error.message }))`;
  const worker = new Worker(URL.createObjectURL(new Blob([script], { type: "text/javascript" })), { type: "module" });
  worker.onmessage = ({ data }) => (data.error ? reject(new Error(data.error)) : resolve(data.values));
})"""
STATE = """
import json, random, sys

import faultlab

is_resumed = "faultlab.widgets.kit.panel" in sys.modules
json.dumps({"resumed": is_resumed, "random": random.random(), "language": faultlab.language()})
"""
# Pyodide and CPython avoid WebAssembly's garbage collection on iOS, which they recognize by this header.
IPHONE = "Mozilla/5.0 (iPhone; CPU iPhone OS 18_0 like Mac OS X) AppleWebKit/605.1.15 Version/18.0 Safari/604.1"
# Lanes that wait deep in calls, each at another depth, while others make garbage that is collected at once.
LANES = """
import gc
import queue

from faultlab.sim import lanes

gc.set_threshold(20, 1)
ended = lanes.Queue()

def wait():
    try:
        lanes.Queue().get(0.001)
    except queue.Empty:
        pass

def nested(depth):
    return min([0], key=lambda _zero: nested(depth - 1)) if depth else wait()

def lane(number):
    for turn in range(20):
        nested(2 * number + turn)
        for _ring in range(200):
            ring = []
            ring.append(ring)
    ended.put(number)

for number in range(6):
    lanes.start(lane, number)
str(sorted(ended.get(30) for _lane in range(6)))
"""
LIBRARY = """
try:
    import colorsys
except (ImportError, OSError) as error:
    first = str(error)
import colorsys
f"{first}: {colorsys.rgb_to_hsv(0, 0, 1)[2]}"
"""


def evaluate(context, site: str, *sources: str) -> list[str]:
    with context.new_page() as page:
        page.goto(f"{site}/python-current/runtime.json")
        return page.evaluate(START, [site, sources])


@pytest.fixture(scope="module")
def desktop(browser, site) -> dict[str, str]:
    """The results in one visitor's Python. The first download of the standard library fails."""
    sources = {"state": STATE, "library": LIBRARY, "lanes": LANES}
    with browser.new_context(locale="en-US") as context:
        context.route("**/python_stdlib.zip", lambda route: route.abort(), times=1)
        return dict(zip(sources, evaluate(context, site, *sources.values()), strict=True))


def test_garbage_is_collected_while_lanes_wait(desktop):
    assert desktop["lanes"] == "[0, 1, 2, 3, 4, 5]"


def test_visitors_share_a_snapshot_but_not_its_random_state_or_language(browser, site, desktop):
    with browser.new_context(locale="ru-RU", user_agent=IPHONE) as context:
        states = [json.loads(state) for state in (desktop["state"], *evaluate(context, site, STATE))]
    assert [(state["resumed"], state["language"]) for state in states] == [(True, "en"), (True, "ru")]
    assert states[0]["random"] != states[1]["random"]


def test_the_standard_library_is_downloaded_on_import_and_again_after_a_failure(desktop):
    assert desktop["library"] == "[Errno 40] Network unreachable: '/lib/python314.zip': 1"


def wrong_checksum(route) -> None:
    # A flipped bit in the compressed data can decode to the same bytes, so flip one in gzip's trailing CRC-32.
    data = bytearray(route.fetch().body())
    data[-8] ^= 1
    route.fulfill(body=bytes(data))


def not_found(route) -> None:
    route.fulfill(status=404)


@pytest.mark.parametrize(
    "fault",
    sampled([[wrong_checksum], [not_found]], lambda fault: fault is wrong_checksum, lambda fault: fault.__name__),
)
def test_python_starts_normally_if_its_snapshot_is_unusable(browser, site, fault):
    with browser.new_context() as context:
        context.route("**/page.snapshot", fault)
        assert json.loads(evaluate(context, site, STATE)[0])["resumed"] is False


def test_cached_scripts_fail_clearly_once_their_deployment_is_gone(browser, site):
    with browser.new_context() as context:
        context.route(lambda url: url.endswith((".snapshot", ".archive")), not_found)
        with pytest.raises(Exception, match=r"\w+\.archive: HTTP 404"):
            evaluate(context, site, STATE)
