"""What the reference needs beyond autodoc and sphinx-click."""

from __future__ import annotations

import json
import re
from collections.abc import Iterator, Mapping
from typing import Any
from unittest import mock

import click
from docutils import nodes
from docutils.parsers.rst import directives
from sphinx import addnodes
from sphinx.application import Sphinx
from sphinx.util.docutils import SphinxDirective

from autograder.cli.help_pages import EXAMPLES
from faultlab import widgets
from faultlab.live import Recording
from faultlab.widgets.kit.panel import Panel


def replace_autodoc_directives(app: Sphinx) -> None:
    """Let an entry's own text replace the docstring. An entry without text shows the docstring."""
    autodoc_directive, _messages = directives.directive("autofunction", None, None)

    class Entry(autodoc_directive):
        def run(self) -> list[nodes.Node]:
            self.env.current_document["has_own_text"] = bool(self.content)
            return super().run()

    for kind in ("function", "class", "exception", "method", "property", "attribute", "data"):
        app.add_directive(f"auto{kind}", Entry, override=True)


def drop_replaced_docstring(app: Sphinx, _what: str, _name: str, _object: Any, _options: Any, lines: list[str]) -> None:
    if app.env.current_document.get("has_own_text"):
        lines.clear()


def tidy_signature(_app: Sphinx, *arguments: Any) -> tuple[str | None, str | None]:
    """Replace what Sphinx can't parse or would show badly."""
    *_, signature, returns = arguments
    if signature:
        signature = re.sub(r"<factory>|<object object>", "...", signature)
        signature = signature.replace("Callable[[...], ", "Callable[..., ")
        # The bulkhead simulator has a `Scenario` too, so `Trial.world` must say which one it takes.
        signature = signature.replace("scenario: Scenario | None", "scenario: ~faultlab.sim.Scenario | None")
        # A list of faults has a recursive type, which autodoc unrolls.
        signature = re.sub(r"Iterable\[\S*Fault \| .*?Schedule\]+", "Iterable[Fault | list[Fault]]", signature)
    return signature, returns


class PanelControls(SphinxDirective):
    """Lists the keywords that the enclosing panel function takes through `**params`, as the panel describes them."""

    required_arguments = 1

    def run(self) -> list[nodes.Node]:
        name = self.arguments[0]
        arguments = [Recording.load()] if name == "etcd_panel" else []
        # Computing a panel's first view would run its simulation.
        with mock.patch.object(Panel, "_view_of", return_value={}):
            spec = getattr(widgets, name)(*arguments).spec
        return self.parse_text_to_nodes("\n".join(_keywords(spec)))


def _keywords(spec: Mapping[str, Any]) -> Iterator[str]:
    for control in spec["controls"]:
        # A list is edited in the picture and has no label, so the page explains it.
        if control["kind"] != "list":
            yield f"- `{control['name']}={_literal(control['value'])}`: {control['label']} ({_allowed(control)})"
    if spec["parts"]:
        yield f"- `part`: {', '.join(f'`{_literal(part)}`' for part in spec['parts'])}"


def _allowed(control: Mapping[str, Any]) -> str:
    if control["kind"] == "slider":
        return f"{control['min']:,.10g} to {control['max']:,.10g} {control['unit']}".strip().replace(" %", "%")
    if control["kind"] == "toggle":
        return "`True` or `False`"
    return "; ".join(_option(option["value"], option["label"]) for option in control["options"])


def _option(value: str, label: str) -> str:
    if label.lower() == value.lower():
        return f"`{_literal(value)}`"
    return f"`{_literal(value)}`: {label}"


def _literal(value: Any) -> str:
    return json.dumps(value) if isinstance(value, str) else repr(value)


def escape_help(_app: Sphinx, _context: click.Context, lines: list[str]) -> None:
    """Help is plain text, so the `*` in `*.py` isn't emphasis, and the `--` in a flag isn't a dash."""
    for index, line in enumerate(lines):
        if not line.startswith(".. "):
            lines[index] = re.sub(r"(?<![\w`])--[a-z-]+", r"`\g<0>`", line.replace("*", r"\*"))


def add_examples(_app: Sphinx, context: click.Context, lines: list[str]) -> None:
    """Show the examples that `--help` ends with."""
    examples = EXAMPLES.get(context.command.name if context.parent else "", [])
    if examples:
        lines += ["", ".. rubric:: Examples", "", ".. code-block:: sh", ""]
    for purpose, arguments in examples:
        lines += [f"   # {purpose}", f"   faultlab {arguments}", ""]


def allow_unlinked_annotation(_app: Sphinx, _domain: Any, reference: addnodes.pending_xref) -> bool | None:
    """A signature may name a type that has no entry, such as `Mapping`. A link in the text must resolve."""
    node = reference.parent
    while node is not None:
        if isinstance(node, addnodes.desc_signature):
            return True
        node = node.parent
    return None


def setup(app: Sphinx) -> None:
    app.add_directive("panel-controls", PanelControls)
    app.connect("builder-inited", replace_autodoc_directives)
    app.connect("autodoc-process-docstring", drop_replaced_docstring)
    app.connect("autodoc-process-signature", tidy_signature)
    app.connect("sphinx-click-process-description", escape_help)
    app.connect("sphinx-click-process-options", escape_help)
    app.connect("sphinx-click-process-epilog", add_examples)
    app.connect("warn-missing-reference", allow_unlinked_annotation, priority=100)
