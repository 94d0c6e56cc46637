"""Static charts for notebooks and reports.

`chart` gives you matplotlib axes to draw on, and `draw_graph` draws a networkx graph. Both follow the page's theme.
`svg` embeds a figure in a page.
"""

from faultlab.plots.charts import chart
from faultlab.plots.graphs import draw_graph

__all__ = ["chart", "draw_graph"]
