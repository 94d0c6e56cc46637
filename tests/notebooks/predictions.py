"""The predictions that the exercises ask for, and whether a demo's output bears out the stated answer."""

import re
from dataclasses import dataclass
from functools import cache

from faultlab.authoring import build
from faultlab.authoring.markdown import ASSIGNMENTS

# These demos need ungraded work that only the text solves, so their exercises' `test_*_steps.py` check them.
NEEDS_PRACTICE = ("def send_everything", "try_link({", "game_day();", 'practice="reads"')


@dataclass(frozen=True)
class Prediction:
    demo: str  # its code, in English
    cell_id: str
    evidence: str
    number: float | None
    is_deferred: bool

    @property
    def is_printed(self) -> bool:
        """Whether the demo prints the answer once the graded cells are solved."""
        return not any(code in self.demo for code in ("_panel(", *NEEDS_PRACTICE))

    def check(self, output: str) -> None:
        found = re.search(self.evidence, output)
        assert found, f"{self.evidence!r} isn't in:\n{output}"
        if self.number is not None:
            assert float(found[1]) == self.number, output


@cache
def predictions_of(name: str) -> list[Prediction]:
    source = build.read_source(build.ROOT / ASSIGNMENTS / f"{name}.md")
    patterns = [pattern for comment in source._prompts.values() for pattern in comment.evidence.values()]
    cells = build.with_summary(source, "en").cells
    demos = [(cell, asked) for cell in cells if (asked := cell.metadata.faultlab.get("prediction"))]
    return [
        Prediction(cell.source, cell.id, pattern, None if asked["choices"] else asked["answer"], asked["deferred"])
        for (cell, asked), pattern in zip(demos, patterns, strict=True)
    ]


def prediction_for(name: str, code: str) -> Prediction:
    (prediction,) = [one for one in predictions_of(name) if code in one.demo]
    return prediction


def text_of(outputs: list[dict]) -> str:
    """What a cell prints and displays, from its outputs or the contents of the kernel's messages."""
    shown = (
        one.get("text") or one["data"].get("text/plain", "") + "\n" for one in outputs if {"text", "data"} & {*one}
    )
    return "".join(shown)
