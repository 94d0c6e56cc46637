"""HTML that cards, charts, and reports share. Its styles are inline, so it works in a notebook and on any page."""

from __future__ import annotations

_BACKGROUND = "var(--jp-layout-color0,var(--jp-layout-color1,Canvas))"
# A shadow marks each side that has more to see. The covers scroll with the content and hide it at either end.
_SHADOWS = (
    f"background:linear-gradient(90deg,{_BACKGROUND} 50%,#0000) left/32px 100% no-repeat local,"
    f"linear-gradient(270deg,{_BACKGROUND} 50%,#0000) right/32px 100% no-repeat local,"
    "linear-gradient(90deg,#8888,#0000) left/12px 100% no-repeat,"
    f"linear-gradient(270deg,#8888,#0000) right/12px 100% no-repeat {_BACKGROUND}"
)


def scrollable(content: str, style: str = "") -> str:
    """Wrap HTML that may not fit in a box that shows when there's more, and that the arrow keys scroll."""
    # Without the data attribute, JupyterLab takes the arrow keys to move between cells.
    return (
        f'<div tabindex="0" data-lm-suppress-shortcuts="true" style="overflow:auto;{_SHADOWS};{style}">{content}</div>'
    )
