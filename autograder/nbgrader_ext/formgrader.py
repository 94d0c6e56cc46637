"""Make nbgrader's Formgrader treat names as text. Its templates insert names and student IDs without escaping them."""

import html
import re
from collections.abc import Callable, Iterator
from functools import wraps
from typing import Any

import jinja2
from nbconvert.exporters import HTMLExporter
from nbgrader.server_extensions.formgrader import handlers

from autograder.nbgrader_ext import stale_edits
from autograder.nbgrader_ext.markdown_html import markdown_to_html
from autograder.submissions import sanitize
from faultlab.i18n import speaking

# HTML escaping would corrupt a value inside <script>, such as the ID "o'brien".
SCRIPT_VARIABLE = re.compile(r'^(\s*var \w+ = )"\{\{ ([\w.]+) \}\}";', re.MULTILINE)
# These two lists call a student who has no name "None, None". Show the parts that there are, or else the ID.
LIST_SCRIPT = re.compile(r'<script src="[^"]*/js/manage_(?:students|submissions)\.js"></script>')
NAMES_SCRIPT = """<script>
(() => {
  const row = (window.SubmissionUI ?? window.StudentUI).prototype;
  const render = row.render;
  row.render = function () {
    render.call(this);
    const { last_name, first_name, student, id } = this.model.attributes;
    const name = [last_name, first_name].filter(Boolean).join(", ") || (student ?? id);
    const cell = (this.$student_name ?? this.$name).attr("data-order", name);
    cell.find("a").addBack().last().text(name);
  };
})();
</script>"""


class Templates(jinja2.FileSystemLoader):
    """nbgrader's page templates, with JavaScript variables written as JSON, and IDs for missing names."""

    def get_source(self, environment: jinja2.Environment, template: str) -> Any:
        source, filename, is_up_to_date = super().get_source(environment, template)
        source = LIST_SCRIPT.sub(lambda match: match[0] + NAMES_SCRIPT, source)
        return SCRIPT_VARIABLE.sub(r"\1{{ \2 | string | tojson }};", source), filename, is_up_to_date


class SubmissionPage(HTMLExporter):
    """The manual grading page. nbconvert's templates don't support autoescaping, so we escape their inputs."""

    def default_filters(self) -> Iterator[tuple[str, Any]]:
        yield from super().default_filters()
        yield "markdown2html", markdown_to_html

    def from_filename(self, filename: str, resources: dict[str, Any] | None = None, **options: Any) -> Any:
        resources = resources or {}
        escaped = {key: html.escape(value) for key, value in resources.items() if isinstance(value, str)}
        return super().from_filename(filename, resources | escaped, **options)

    def from_notebook_node(self, nb: Any, resources: Any = None, **options: Any) -> Any:
        with speaking(sanitize.language_of(nb)):
            page, resources = super().from_notebook_node(nb, resources, **options)
        return page.replace("</head>", f"{stale_edits.script()}</head>", 1), resources


def escaping(init_settings: Callable[[Any, Any], None]) -> Callable[[Any, Any], None]:
    """Wrap `FormgradeExtension.init_tornado_settings`, so that it installs the templates and exporter above."""

    @wraps(init_settings)
    def init_escaping_settings(self: Any, webapp: Any) -> None:
        init_settings(self, webapp)
        # Indexing raises KeyError if nbgrader renames a setting, which keeps the unescaped pages from being served.
        templates = webapp.settings["nbgrader_jinja2_env"]
        templates.loader = Templates(handlers.template_path)
        templates.autoescape = True
        webapp.settings["nbgrader_exporter"] = SubmissionPage(config=webapp.settings["nbgrader_exporter"].config)

    return init_escaping_settings
