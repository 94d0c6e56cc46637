"""Static charts for notebooks and reports.

`chart` gives you matplotlib axes to draw on, `draw_graph` draws a networkx graph, and `draw_sequence` draws a sequence
diagram. All three follow the page's theme. `svg` embeds a figure in a page.
"""

from faultlab.plots.charts import chart
from faultlab.plots.graphs import draw_graph
from faultlab.plots.sequence import draw_sequence

__all__ = ["chart", "draw_graph", "draw_sequence"]
