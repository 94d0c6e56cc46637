"""Static charts for notebooks and reports.

`backoff` returns matplotlib figures, `svg` embeds a figure in a page, and `history` draws a client history as SVG.
"""
