"""The learner's code in a panel is stopped in whatever thread the kernel delivers the browser's message."""

from __future__ import annotations

import threading
from collections.abc import Mapping
from typing import Any

import pytest

from faultlab.widgets.kit import panel

pytestmark = pytest.mark.slow


class Hanging(panel.Panel):
    """Answers 1, never comes back from 2, and waits for ever at 3."""

    def describe(self) -> dict[str, Any]:
        return {"title": "Hanging", "controls": [panel.slider("n", "N", 1, 1, 3, 1)]}

    def compute(self, params: Mapping[str, Any]) -> dict[str, Any]:
        while params["n"] == 2:
            pass
        if params["n"] == 3:
            threading.Event().wait()
        return {"n": params["n"]}


def told_in_another_thread(asked: panel.Panel, n: int) -> dict[str, Any]:
    """The view after a message from the browser that does not arrive in the main thread."""
    thread = threading.Thread(target=lambda: setattr(asked, "params", {**asked.params, "n": n, "seq": n}), daemon=True)
    thread.start()
    thread.join(30)
    return asked.view


@pytest.mark.parametrize("n", [2, 3])
def test_a_message_in_another_thread_is_answered_although_the_code_never_returns(
    monkeypatch: pytest.MonkeyPatch, n: int
) -> None:
    limit = panel.time_limit
    monkeypatch.setattr(panel, "time_limit", lambda: limit(0.05, 0.2))
    asked = Hanging()
    view = told_in_another_thread(asked, n)
    assert view["seq"] == n
    assert view["error"].startswith("Your code timed out") and "in Hanging.compute" in view["error"]
    assert told_in_another_thread(asked, 1) == {"seq": 1, "n": 1}
