"""The steps of guided playback. A panel's `compute` returns them as `guide`, and `guide.js` plays them."""

from typing import Any

Step = dict[str, Any]


def step(text: str, at: float | None = None, *, spot: str = "", key: bool = False, **more: Any) -> Step:
    """Return a step whose caption appears when the run reaches the time `at`. Omit `at` in a panel without a timeline,
    where the caption waits for the picture's CSS animations, and for at least `travel_ms`.

    `spot` lists the parts of the picture to highlight, separated by spaces. A picture names its parts with the
    attribute `data-spot`. Playback pauses at a `key` step. With `since`, it fast-forwards to that time and plays the
    rest slowly; `skip_ms` and `travel_ms` set how long each part takes. The picture can read any other values from
    `ctx.step`. A last step with an empty `text` gets the run's result as its caption. If a caption covers two events,
    pass the first one as `preface`, a step whose caption shows in between."""
    return {"text": text, "at": at, "spot": spot, "key": key, **more}
