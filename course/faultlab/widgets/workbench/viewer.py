"""The workbench's picture without its controls. Every view is sent up front, so browsing them needs no kernel."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path

import anywidget
import traitlets

from faultlab.i18n import _, language
from faultlab.widgets.kit.panel import _placeholder
from faultlab.widgets.kit.styles import widget_script
from faultlab.widgets.workbench.panel import as_json, picture_labels
from faultlab.widgets.workbench.view import View


@dataclass(frozen=True)
class Subject:
    """Something that goes through several scenarios, such as a dataset. `views` is keyed by their labels."""

    label: str
    views: Mapping[str, View]
    problems: Sequence[str]  # failures that belong to no one scenario
    note: str


class Viewer(anywidget.AnyWidget):
    _esm = widget_script([Path(__file__).with_name("viewer.js")], "render")

    spec = traitlets.Dict().tag(sync=True)

    def __init__(self, title: str, subjects: Sequence[Subject], advice: Sequence[str], text: str) -> None:
        self.text = text  # the same results for a page of the site, which mounts only panels
        labels = picture_labels() | {"met": _("Scenarios passed: {n} of {total}")}
        spec = {"title": title, "language": language(), "labels": labels}
        super().__init__(spec=spec | {"subjects": as_json(subjects), "advice": list(advice)})

    def __repr__(self) -> str:
        return _placeholder(self.spec["title"])
