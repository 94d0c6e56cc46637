"""Sphinx settings. Build with `make reference`, because `web/reference.py` prepares the sources first."""

import sys
from importlib import metadata
from pathlib import Path

sys.path.insert(0, str(Path(__file__).parent))

project = "Faultlab"
release = metadata.version("faultlab")
extensions = ["sphinx.ext.autodoc", "myst_parser", "sphinx_click", "extension"]
templates_path = ["_templates"]

default_role = "code"
# Only dashes, because curly quotes would corrupt the values in the commands' help.
smartquotes_action = "D"
myst_heading_anchors = 3

add_module_names = False
autodoc_inherit_docstrings = False
python_maximum_signature_line_length = 72
python_use_unqualified_type_names = True
toc_object_entries_show_parents = "hide"

html_theme = "furo"
html_title = f"Faultlab {release} API reference"
html_favicon = "icon.svg"
html_static_path = ["_static"]
html_css_files = ["reference.css"]
html_js_files = [("reference.js", {"defer": "defer"})]
html_copy_source = False
html_show_copyright = False
html_domain_indices = False
pygments_style = "a11y-high-contrast-light"
pygments_dark_style = "a11y-high-contrast-dark"


def _colors(accent: str, muted: str, name: str) -> dict[str, str]:
    return {
        "color-brand-primary": accent,
        "color-brand-content": accent,
        "color-brand-visited": accent,
        "color-foreground-muted": muted,
        "color-api-name": name,
        "color-api-pre-name": name,
    }


# The course's colors (web/page/page.css), adjusted where the theme's gray backgrounds need more contrast.
html_theme_options = {
    "light_css_variables": _colors(accent="#006aa6", muted="#5a5c63", name="#7a3e9d"),
    "dark_css_variables": _colors(accent="#6cbcec", muted="#a5a9b0", name="#d3a4e8"),
}
