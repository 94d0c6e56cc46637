"""The chapters' thumbnails, which the build writes for the site's front page and JupyterLab's home screen.

Each one sets up its chapter's problem in the panels' shapes. It has no text, and it doesn't show how a run ends, so it
answers no prediction. An `<img>` can't read the page's CSS variables, so the background is transparent, and the colors
are midtones that show on the cards of both themes.
"""

import math
from collections.abc import Callable, Iterable, Iterator
from pathlib import Path

from markupsafe import Markup

from faultlab.html_tags import SVG_NAMESPACE, tag

# JupyterLab serves static files only from its extensions' folders.
EXTENSION = "course/faultlab/lab/faultlab"
FOLDER = f"{EXTENSION}/thumbnails"

BLUE, MAGENTA, SLATE = "#2688cc", "#d450b0", "#7f8da3"
GREEN, RED, AMBER = "#149c76", "#f2452f", "#e69f00"

Point = tuple[float, float]
Shapes = Iterator[Markup]


def line(path: str, color: str = SLATE, width: float = 2, dashes: str | None = None) -> Markup:
    return tag("path", d=path, stroke=color, stroke_width=width, stroke_dasharray=dashes)


def shape(path: str, color: str, at: Point = (0, 0), size: float = 1, opacity: float = 1) -> Markup:
    transform = f"translate({at[0]:.1f} {at[1]:.1f}) scale({size})"
    return tag("path", d=path, transform=transform, fill=color, fill_opacity=opacity, stroke=color)


def dot(at: Point, radius: float, color: str, opacity: float = 1) -> Markup:
    return tag("circle", cx=at[0], cy=at[1], r=radius, fill=color, fill_opacity=opacity, stroke=color)


def link(start: Point, end: Point, color: str = SLATE, gap: float = 0, head: bool = False) -> Markup:
    """Return a straight line that stops `gap` short of each point."""
    length = math.dist(start, end) - gap
    angle = math.degrees(math.atan2(end[1] - start[1], end[0] - start[0]))
    path = f"M{gap} 0H{length:.1f}" + ("m-5 -4l5 4l-5 4" if head else "")
    return tag("path", d=path, stroke=color, transform=f"translate({start[0]:.1f} {start[1]:.1f}) rotate({angle:.1f})")


def person(at: Point, color: str = SLATE) -> Markup:
    return shape("M0 -12a5 5 0 1 0 .01 0zM-9 11c0 -12 18 -12 18 0z", color, at)


def database(at: Point, color: str, size: float = 1) -> Markup:
    path = "M-15 -12a15 5 0 0 1 30 0v24a15 5 0 0 1 -30 0zM15 -12a15 5 0 0 1 -30 0"
    return shape(path, color, at, size, opacity=0.2)


def failure(at: Point) -> Markup:
    return dot(at, 6, RED) + line(f"M{at[0] - 2.5} {at[1] - 2.5}l5 5m0 -5l-5 5", "#fff")


def dots(points: Iterable[Point], color: str) -> Shapes:
    return (dot(point, 2.2, color) for point in points)


def lost_reply() -> Shapes:
    yield from (person((28, 22)), database((130, 22), BLUE, 0.8), line("M28 40V92M130 42V92", dashes="1 5"))
    yield link((28, 44), (130, 54), BLUE, gap=4, head=True)
    yield from (link((130, 60), (70, 67), gap=4), failure((70, 67)))
    yield link((28, 78), (130, 88), BLUE, gap=4, head=True)


def partition() -> Shapes:
    west, east = [(54, 50), (24, 26), (24, 74)], [(110, 32), (134, 68)]
    for side, color in ((west, BLUE), (east, MAGENTA)):
        yield from (link(one, other, color, gap=12) for one in side for other in side if one < other)
        yield from (dot(node, 11, color, 0.25) for node in side)
    yield from (line("M68 46l30 -10M68 54l52 11", dashes="1 5"), line("M83 12" + "l-5 7.5l7 7.5" * 5, RED, 3))


def breaker() -> Shapes:
    yield from (person((20, 30)), person((20, 68)), line("M34 32q12 0 12 12v6M34 68q12 0 12 -12v-6H64M100 50h16"))
    yield from (line("M66 50l28 -22", BLUE, 4), dot((66, 50), 4, BLUE), dot((100, 50), 4, BLUE))
    yield from (database((133, 50), SLATE), failure((146, 35)))
    yield from dots([(x, 80) for x in range(70, 146, 9)], AMBER)


def backups() -> Shapes:
    yield line("M12 82H148")
    for x in (24, 54, 84):
        yield from (database((x, 60), BLUE, 0.65), dot((x, 82), 2.5, BLUE))
    yield from (database((128, 54), SLATE), failure((141, 39)), dot((128, 82), 2.5, RED))
    yield line("M84 42C86 12 120 10 126 30m-6 -4l6 4l3 -6", GREEN, 2.5)


def failover() -> Shapes:
    yield from (person((80, 18)), line("M66 22H48q-10 0 -10 10v4", dashes="1 5"))
    yield line("M94 22h18q10 0 10 10v4m-4 -5l4 5l4 -5", BLUE)
    yield from (database((38, 67), SLATE, 1.4), database((122, 67), BLUE, 1.4), failure((57, 48)))
    yield from dots([(x + dx, y) for x in (38, 122) for dx in (-10, 0, 10) for y in (67, 78)], BLUE)
    yield from (line("M64 70H96", dashes="1 5"), line("M81 59l-4 5l6 6l-6 6l4 5", RED, 2.5))


def search_tree() -> Shapes:
    """The model checker's tree of states, with the path to a violation."""
    violation = 0b1101  # states are numbered as in a binary heap
    places = {}
    for state in range(1, 16):
        depth = state.bit_length() - 1
        places[state] = (8 + 144 * (state - 2**depth + 0.5) / 2**depth, 15.0 + 23 * depth)
        color = BLUE if state == violation >> (3 - depth) else SLATE
        if depth:
            yield link(places[state // 2], places[state], color, gap=5)
        yield dot(places[state], 4.5, color, 1 if color == BLUE else 0.2)
    yield failure(places[violation])


def election() -> Shapes:
    leader, *followers = [
        (80 + 56 * math.sin(math.tau * i / 5), 59 - 27 * math.cos(math.tau * i / 5)) for i in range(5)
    ]
    for follower in followers:
        yield from (link(leader, follower, BLUE, gap=15, head=True), dot(follower, 10, SLATE, 0.2))
    yield from (dot(leader, 11, BLUE), shape("M-7 0l-2 -9l5 4l4 -6l4 6l5 -4l-2 9z", AMBER, (80, 19)))


def concurrent_writes() -> Shapes:
    for y, color, xs in ((26, BLUE, (66, 96)), (74, MAGENTA, (81,))):
        yield line(f"M27 50C46 50 42 {y} 62 {y}H100C120 {y} 114 50 128 50", color, 2.5)
        yield from (dot((x, y), 6, color) for x in xs)
    yield from (dot((19, 50), 7, SLATE), dot((139, 50), 10, SLATE, 0.2))


def controller() -> Shapes:
    for x in (26, 62, 98, 134):
        is_silent = x == 98
        yield link((80, 22), (x, 66), SLATE if is_silent else BLUE, gap=15, head=True)
        yield dot((x, 66), 10, AMBER if is_silent else SLATE, 0.2)
        yield from dots([(x - 5, 87), (x + 5, 87)], AMBER if is_silent else BLUE)
    yield shape("M-22 -9h44v18h-44z", BLUE, (80, 20), opacity=0.2)
    yield from dots([(x, 20) for x in range(66, 95, 9)], BLUE)


def alert() -> Shapes:
    calm, spike = "M14 74l10 -4l9 5l10 -7l10 5l9 -3l10 3l10 -10l8 -19", "l8 -14l9 6l10 -15l9 7l10 -6l10 4"
    yield from (line("M14 12V88H148"), line("M14 44H148", AMBER, dashes="4 5"))
    yield from (line(calm, BLUE, 3), line(f"M90 44{spike}", RED, 3))
    yield shape("M-9 6q3 -3 3 -9a6 6 0 0 1 12 0q0 6 3 9zM-2 10h4", RED, (66, 24))


def bank() -> Shapes:
    yield from (shape("M-28 0L0 -16L28 0z", BLUE, (80, 34), opacity=0.2), line("M52 80h56M56 74h48", BLUE, 3))
    yield line("".join(f"M{x} 42v25" for x in range(62, 99, 12)), BLUE, 5)
    yield from (person((20, 62)), person((140, 62), MAGENTA))
    yield from (link((32, 58), (52, 58), head=True), link((108, 58), (128, 58), head=True))
    yield from (dot((40, 44), 4.5, SLATE, 0.2), dot((118, 44), 4.5, SLATE, 0.2))


PICTURES: dict[str, Callable[[], Shapes]] = {
    "start-here": lost_reply,
    "3.1-cap": partition,
    "3.2-resilience": breaker,
    "3.3-backup": backups,
    "3.4-disaster-recovery": failover,
    "laboratory": search_tree,
    "3.5-consensus": election,
    "3.6-consistency": concurrent_writes,
    "3.7-controller-responder": controller,
    "3.8-operations": alert,
    "capstone-banking": bank,
}


def files(root: Path) -> dict[str, bytes]:
    """Return the images by relative path. An installed course has none to build, because its package has them."""
    if not (root / EXTENSION).is_dir():
        return {}
    canvas = {"xmlns": SVG_NAMESPACE, "width": 160, "height": 100, "viewBox": "0 0 160 100", "fill": "none"}
    pen = {"stroke_width": 2, "stroke_linecap": "round", "stroke_linejoin": "round"}
    return {
        f"{FOLDER}/{name}.svg": f"{tag('svg', draw(), **canvas, **pen)}\n".encode() for name, draw in PICTURES.items()
    }
