"""Draw a small networkx graph as labeled shapes and arrows."""

from __future__ import annotations

from collections.abc import Collection, Hashable, Iterator, Mapping
from typing import TYPE_CHECKING

from markupsafe import Markup

from faultlab.html_tags import tag
from faultlab.i18n import _
from faultlab.plots import svg
from faultlab.plots.charts import _NARROW_PX, WIDTH_PX, _Rendered
from faultlab.plots.shapes import Node, edge, wrap

if TYPE_CHECKING:
    from networkx import Graph

Point = tuple[float, float]
Edge = tuple[Hashable, Hashable]
_Nodes = Mapping[Hashable, Node]
BEND = 0.12  # the control point's offset, as a fraction of the length, for an edge that has an opposite one
_MARGIN_PX = 8
_CSS = """
.fl-diagram { color: var(--fl-text-2); stroke: currentColor; stroke-width: 1.5; text-anchor: middle; }
.fl-diagram text { fill: var(--fl-text); stroke: none; }
.fl-diagram [data-shape] { fill: color-mix(in srgb, currentColor 13%, var(--fl-ground)); }
.fl-diagram [data-shape]:where(:not([data-status=down])) { color: var(--fl-accent-text); }
.fl-diagram [data-status=highlight] { color: var(--fl-highlight); stroke-width: 3; }
.fl-diagram [data-status=leader] { fill: currentColor; }
.fl-diagram [data-status=leader] text { fill: var(--fl-ground); }
.fl-diagram [data-status=leader] .fl-detail { stroke: var(--fl-ground); }
.fl-diagram .fl-detail { fill: none; stroke-width: 1.5; }
.fl-diagram .fl-break { fill: none; stroke: var(--fl-vermillion); stroke-width: 4; }
"""


def draw_graph(
    graph: Graph,
    title: str,
    *,
    pos: Mapping[Hashable, Point] | None = None,
    highlight: Collection[Hashable] = (),
    highlight_edges: Collection[Edge] = (),
    height_px: float = 300,
    shape: str | Mapping[Hashable, str] = "box",
    leaders: Collection[Hashable] = (),
    down: Collection[Hashable] = (),
    highlight_color: str = svg.VERMILLION,
) -> None:
    """Display `graph`. Nodes and edges show their `label`. An edge may be `dashed`, or `cut` by a partition.

    `pos` maps nodes to (x, y) in any units. Without it, nodes are placed by their `pos` attribute, or else left to
    right in dependency order, or in a circle if the graph is cyclic or undirected. On a narrow screen, columns become
    rows. `shape` is "box", "client", "server", "database", or "state", or maps nodes to those."""
    from IPython.display import display

    pos = pos or layout(graph)
    if unplaced := [node for node in graph if node not in pos]:
        raise ValueError(_("pos has no position for {node}", node=repr(unplaced[0])))
    shapes = dict.fromkeys(graph, shape) if isinstance(shape, str) else shape
    status = dict.fromkeys(highlight, "highlight") | dict.fromkeys(leaders, "leader") | dict.fromkeys(down, "down")
    color = svg.INKS.get(highlight_color, highlight_color)
    drawings = []
    for narrow in (False, True):
        line_length = 12 if narrow else 28  # in characters
        nodes = {}
        for node, data in graph.nodes(data=True):
            # Labels wrap sooner in a column of three or more nodes.
            crowded = sum(pos[other][0] == pos[node][0] for other in graph) > 2
            lines = wrap(data.get("label", node), line_length if crowded else line_length + 7)
            nodes[node] = Node(shapes.get(node, "box"), lines, status.get(node, ""))
        height = _place_narrow(graph, nodes, pos) if narrow else _place_wide(nodes, pos, height_px)
        body = [*_edges(graph, nodes, highlight_edges, line_length), *map(Node.draw, nodes.values())]
        drawings.append((tag("g", body, class_="fl-diagram", style=f"--fl-highlight: {color}"), height))
    display(_Rendered(title, drawings, _CSS))


def layout(graph: Graph) -> dict[Hashable, Point]:
    import networkx as nx

    positions = nx.get_node_attributes(graph, "pos")
    if len(positions) == len(graph):
        return dict(positions)
    if not nx.is_directed_acyclic_graph(graph):
        return {node: (round(float(x), 4), round(float(y), 4)) for node, (x, y) in nx.circular_layout(graph).items()}
    columns = [sorted(generation, key=list(graph).index) for generation in nx.topological_generations(graph)]
    return {node: (x, (len(nodes) - 1) / 2 - y) for x, nodes in enumerate(columns) for y, node in enumerate(nodes)}


def _spread(items: list[tuple[float, float, float]], length: float) -> list[float]:
    """Scale and center coordinates to fill `length`. An item is (coordinate, pixels before, pixels after)."""
    room = length - 2 * _MARGIN_PX
    # Use the largest scale at which every pair of items still fits.
    limits = [(room - before - after) / (b - a) for a, before, _ in items for b, _, after in items if b > a]
    scale = max(0, min(limits, default=0))
    start = min((at * scale - before for at, before, _ in items), default=0)
    end = max((at * scale + after for at, _, after in items), default=0)
    return [at * scale + (length - start - end) / 2 for at, _, _ in items]


def _place_wide(nodes: _Nodes, pos: Mapping[Hashable, Point], height: float) -> float:
    xs = _spread([(pos[key][0], node.half_width, node.half_width) for key, node in nodes.items()], WIDTH_PX)
    ys = _spread([(-pos[key][1], node.above, node.below) for key, node in nodes.items()], height)
    for node, x, y in zip(nodes.values(), xs, ys, strict=True):
        node.center = complex(x, y)
    return height


def _place_narrow(graph: Graph, nodes: _Nodes, pos: Mapping[Hashable, Point]) -> float:
    """Turn columns into rows, and rows into evenly spaced columns. Return the total height."""
    lanes = sorted({pos[key][1] for key in nodes}, reverse=True)
    # A node in an outer lane leaves room for the label of an edge that runs along that lane.
    half_width_min = 52 if len(lanes) < 4 else 0
    half_widths = {key: max(node.half_width, half_width_min) for key, node in nodes.items()}
    xs = _spread([(lanes.index(pos[key][1]), half, half) for key, half in half_widths.items()], _NARROW_PX)
    for node, x in zip(nodes.values(), xs, strict=True):
        node.center = x
    columns = sorted({pos[key][0] for key in nodes})
    labeled = {max(pos[source][0], pos[target][0]) for source, target, label in graph.edges(data="label") if label}
    gap = 80 if len(columns) < 4 else 42  # in pixels, and doubled where an edge has a label
    y: float = _MARGIN_PX
    for column in columns:
        row = [node for key, node in nodes.items() if pos[key][0] == column]
        if column != columns[0]:
            y += gap * (2 if column in labeled else 1)
        y += max(node.above for node in row)
        for node in row:
            node.center += 1j * y
        y += max(node.below for node in row)
    return y + _MARGIN_PX


def _edges(graph: Graph, nodes: _Nodes, marked: Collection[Edge], line_length: int) -> Iterator[Markup]:
    directed = graph.is_directed()
    for source, target, data in graph.edges(data=True):
        highlighted = (source, target) in marked or (not directed and (target, source) in marked)
        bend = BEND if directed and graph.has_edge(target, source) else 0
        label = wrap(data.get("label", ""), line_length)
        dashed, cut = bool(data.get("dashed")), bool(data.get("cut"))
        body = edge(nodes[source], nodes[target], label, bend=bend, arrow=directed, dashed=dashed, cut=cut)
        yield tag("g", body, data_status="highlight" if highlighted else "")
