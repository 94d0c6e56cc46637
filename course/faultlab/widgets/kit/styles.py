"""Bundles a widget's script with its style sheets, so that a page gets each sheet only once.

anywidget adds each class's `_css` to the page and never removes it. The shared rules would then be repeated for every
kind of panel that a learner has opened, and the browser would match every copy on each frame of an animation.
"""

import json
from collections.abc import Sequence
from pathlib import Path

from faultlab.widgets.kit import modules, theme

KIT = Path(__file__).parent
DESIGN = KIT.parents[1] / "lab" / "faultlab" / "design.css"


def sheets_of(script: Path) -> dict[str, str]:
    """Return the CSS that `script` needs, by name and in cascade order."""
    sheets = {"variables": theme.css_variables()}
    for path in [DESIGN, KIT / "theme.css", *modules.styles([script])]:
        name = str(path).removeprefix(f"{KIT.parent}/")
        sheets[name] = path.read_text("utf-8")
    return sheets


def widget_script(entries: Sequence[Path], render: str) -> str:
    """Bundle the modules for anywidget, with the style sheets of the last one. `render` is a JavaScript function."""
    sheets = json.dumps(sheets_of(entries[-1]))
    export = f"""export default {{
  initialize({{ model }}) {{ reconnectIfLate(model); }},
  render(widget) {{ addStyles({sheets}); return ({render})(widget); }},
}};
"""
    return modules.joined([*entries, KIT / "styles.js", KIT / "slow-start.js"], export)
