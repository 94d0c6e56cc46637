"""Labels that the panels no longer draw, but that their released `words` functions still return."""

from __future__ import annotations

import json
from collections.abc import Callable, Mapping
from pathlib import Path
from typing import Any

from faultlab.i18n import language


def released(name: str, current: Callable[[], Mapping[str, Any]]) -> Callable[[], dict[str, Any]]:
    """A function that returns the `current` labels plus those listed under `name` in labels.json."""

    def words() -> dict[str, Any]:
        retired = json.loads(Path(__file__).with_suffix(".json").read_text("utf-8"))
        return {**current(), **retired[name][language()]}

    return words
