"""Plays a test program one column at a time, with a row for the learner's code and a row for the expected behavior."""

from collections.abc import Mapping, Sequence
from itertools import groupby
from pathlib import Path
from typing import NotRequired, TypedDict

from faultlab.i18n import _
from faultlab.widgets.kit.guide import step
from faultlab.widgets.kit.panel import Json, Panel

COLUMNS_MAX = 40
STEPS_MAX = 11


class Cell(TypedDict):
    text: str
    hue: int | str  # as in `kit/cluster/view.js`
    note: NotRequired[str]
    seconds: NotRequired[float]  # the length of a wait, which is drawn as a bar


class Column(TypedDict):
    label: str
    caption: str
    yours: Cell
    ours: Cell
    scene: dict[str, Json]  # what `picture.js` draws above the rows
    messages: list[str]  # everything that the specification objected to here
    violation: str  # the one to explain, or ""


class CallsPanel(Panel):
    topic = "replay"
    picture = Path(__file__).parent / "picture.js"

    def __init__(self, title: str, columns: Sequence[Column]) -> None:
        self.title, self.columns = title, list(columns[-COLUMNS_MAX:])
        super().__init__(reveal=True)

    def describe(self) -> dict[str, Json]:
        has_failed = any(column["violation"] for column in self.columns)
        words = {"yours": _("Yours"), "ours": _("Expected") if has_failed else _("Ours")}
        words |= {"client": _("Client"), "service": _("Service"), "wrong": _("It goes wrong here")}
        return {"title": self.title, "controls": [], "still": True, "words": words, "tabs": ["run", "words"]}

    def compute(self, params: Mapping[str, Json]) -> dict[str, Json]:
        captions = [column["violation"].replace("`", "") or column["caption"] for column in self.columns]
        steps = []
        for caption, repeats in groupby(range(len(captions)), key=captions.__getitem__):
            positions = list(repeats)
            times = f" (×{len(positions)})" if len(positions) > 1 else ""
            if caption:
                steps.append(step(caption + times, column=positions[-1]))
        view = {"columns_shown": self.columns, "guide": steps[-STEPS_MAX:], "conclusion": ""}
        return view | {"summary": captions[-1], "log": list(filter(None, captions))}
