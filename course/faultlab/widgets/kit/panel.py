"""The base class of every panel, and the protocol between Python and the browser.

A panel opens with a question, one picture, and a caption. Explore adds the controls (at most seven at once), the time
bar, and tabs for other views, metrics, and a text summary. It's at most 720 px high, so cause and effect are seen
together.

1. The state is three JSON traits. `spec` describes the panel, and is built once, in the learner's language. The browser
   writes the controls' values to `params`, and Python responds by writing `view`.
2. The browser has at most one request in flight, numbered by `seq`, which `view` echoes. Changes made in the meantime
   are coalesced into the next request, so dragging a slider never builds a queue.
3. Playing, scrubbing, hovering, switching views, and redrawing for a `local` control all happen in the browser. Python
   runs only when the browser writes `params`.
4. An exception in `compute` becomes `view["error"]`, one line above the dimmed previous picture, which may hold
   the handles that undo it. The previous result is hidden. A panel that still has something to show sets
   `view["notice"]` instead, which dims nothing.
5. Predictions are judged by the simulation, never by a hardcoded answer. `compute` returns `answers`, which maps each
   question's name to its `outcome`.
6. Nothing that's visible before the prediction may answer it: question, options, scenario names, controls, `reading`.

A panel doesn't survive a kernel restart. For pages that need no kernel, see `page.py`.
"""

import gc
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from pathlib import Path
from typing import Any

import anywidget
import traitlets

from faultlab.i18n import _, language
from faultlab.sim.progress import without_progress
from faultlab.widgets.kit import styles
from faultlab.widgets.kit.learner import (
    LearnerTimeout,
    explain,
    learner_location,
    time_limit,
)
from faultlab.widgets.kit.parts import (
    SEED_MAX,
    Json,
    choice,
    clean,
    controls_of,
    defaults_of,
    group,
    grouped,
    hidden_list,
    number,
    outcome,
    part,
    part_of,
    preset,
    question,
    slider,
    text_number,
    toggle,
)

HERE = Path(__file__).parent
WIDGETS = HERE.parent
# The keys of `params` that aren't controls: the request's sequence number, and the ID of the browser's cached trace.
ENVELOPE = ("seq", "have")


def shell_labels() -> dict[str, str]:
    """Return the strings that every panel uses, in the learner's language."""
    return {
        "show": _("Skip prediction"),
        "covered": _("Make a prediction first"),
        "right": _("Correct."),
        "predicted": _("You predicted: {option}"),
        "correct": _("Answer: {option}"),
        "shown": _("Result: {option}"),
        "originally": _("Originally: {option}"),
        "now": _("With these settings: {option}"),
        "presets": _("Scenario"),
        "custom": _("Custom settings"),
        "explore": _("Explore"),
        "try_it": _("Try it:"),
        "in_transit": _("not delivered yet"),
        "guide": _("Steps"),
        "partition": _("partition"),
        "result": _("Result"),
        "key_moment": _("Key moment"),
        "resume": _("Continue"),
        "replay": _("Replay"),
        "play_setup": _("How we got here"),
        "more": _("More controls"),
        "fewer": _("Basic controls"),
        "views": _("Views"),
        "run": _("Diagram"),
        "numbers": _("Metrics"),
        "words": _("Text summary"),
        "signs": _("Legend and shortcuts"),
        "close": _("Close"),
        "full_screen": _("Full screen"),
        "exit_full_screen": _("Exit full screen"),
        "undo": _("Undo"),
        "clear": _("Clear"),
        "steps": _("{n} of {all} steps"),
        "steps_full": _("Step limit reached ({all})"),
        "time": _("Time"),
        "play": _("Play"),
        "pause": _("Pause"),
        "back": _("Step back"),
        "forward": _("Step forward"),
        "speed": _("Speed"),
        "seconds": _("s"),
        "seed": _("Seed"),
        "new_seed": _("New seed"),
        "reset": _("Reset"),
        "scenario": _("Share"),
        "scenario_help": _("Copy this JSON to share your scenario, or paste someone else's and click Apply."),
        "copy": _("Copy"),
        "copied": _("Copied to the clipboard."),
        "copy_by_hand": _("The browser blocked clipboard access. Press Ctrl+C to copy the selected text."),
        "apply": _("Apply"),
        "applied": _("Scenario applied."),
        "bad_json": _("Couldn't apply the scenario because it isn't valid JSON: {reason}"),
        "bad_panel": _("This scenario is for the “{other}” panel, so it can't be applied to “{own}”."),
        "bad_name": _("Couldn't apply the scenario: unknown control “{name}”. Available controls: {known}."),
        "bad_value": _("Couldn't apply the scenario: “{name}” must be {expected}."),
        "a_number": _("a number from {min} to {max}"),
        "one_of": _("one of {values}"),
        "true_or_false": _("true or false"),
        "a_list": _("a list of objects"),
        "not_object": _("Couldn't apply the scenario: expected a JSON object with a “params” key."),
        "waiting": _("Waiting for Python…"),
        "recorded": _("This is a recording, so you can't change its settings."),
        "yes": _("yes"),
        "no": _("no"),
        "no_kernel": _("Python isn't responding. If you restarted the kernel, run this cell again."),
    }


def front_end(picture: Path) -> str:
    """Bundle the shell, a picture module, and their style sheets into an anywidget script."""
    return styles.widget_script([HERE / "shell.js", picture], "({ model, el }) => mountPanel(model, el, picture)")


def style(picture: Path) -> str:
    """Return a panel's style sheet: the theme's variables, the common rules, and the picture's own rules."""
    return "\n".join(styles.sheets_of(picture).values())


def assemble_spec(described: Mapping[str, Json], topic: str, seed: int, reveal: bool) -> dict[str, Json]:
    """Add the defaults and shared keys to a panel's description, producing its `spec`."""
    spec: dict[str, Json] = {"question": None, "presets": [], "words": {}, "time": None} | dict(described)
    spec["parts"] = list(spec.get("parts", ()))
    shared = {"topic": topic, "language": language(), "labels": shell_labels(), "seed": seed, "reveal": reveal}
    return spec | shared


@contextmanager
def uncollected() -> Iterator[None]:
    """Pause garbage collection. A run's many small objects trigger it, and a full pass takes longer than the run."""
    was_enabled = gc.isenabled()
    gc.disable()
    try:
        yield
    finally:
        if was_enabled:
            gc.enable()


def _error_line(error: BaseException) -> str:
    """A panel rejects a setting with a ValueError, whose message is written for the learner and needs no type."""
    if type(error) is ValueError and not learner_location(error):
        return explain(error).removeprefix("ValueError: ")
    return explain(error)


def _placeholder(title: str) -> str:
    # `lab` recognizes this wording and shows the line when the panel's kernel is gone.
    return _("{title}: an interactive panel. Run the cells above, then run this cell to see it.", title=title)


class Panel(anywidget.AnyWidget):
    """A subclass sets `topic`, and implements `describe` and `compute`.

    It's drawn by `<topic>/picture.js` and the `style.css` next to it. Set `picture` to use another file."""

    topic = ""
    picture: Path | None = None
    # Control values for `page.record` to use when the defaults take too long to compute.
    recorded_with: Mapping[str, Json] = {}

    params = traitlets.Dict().tag(sync=True, echo_update=False)
    view = traitlets.Dict().tag(sync=True)
    spec = traitlets.Dict().tag(sync=True)

    def __init_subclass__(cls, **kwargs: Any) -> None:
        topic_picture = WIDGETS / cls.topic / "picture.js"
        if cls.topic and topic_picture.exists():
            cls.picture = topic_picture
        if cls.picture and "_esm" not in cls.__dict__:
            cls._esm = front_end(cls.picture)
        super().__init_subclass__(**kwargs)

    def __init__(self, *, seed: int = 1, reveal: bool = False, **params: Json) -> None:
        described = self.describe_whole()
        if "parts" in described and (name := params.pop("part", None)) is not None:
            described = part_of(described, name)
            params = {**described["presets"][0]["params"], **params}
        spec = assemble_spec(described, self.topic, seed, reveal)
        values = clean(spec, {**params, "seed": seed})
        # Send the first view with the opening message, so that the browser never sees a panel without one.
        super().__init__(spec=spec, params={**values, "seq": 0}, view=self._view_of(spec, values))
        self.observe(lambda change: self._answer(change["new"]), names="params")

    def describe(self) -> dict[str, Json]:
        """Return the panel's `title`, `question`, `controls`, `presets`, and `words`, and any of these optional keys.

        reading    one sentence on how to read the picture, shown until the learner predicts
        featured   the control to offer after guided playback, which `compute` may override
        views      the names of the picture's views
        time       `end_s`, and the playback `speeds` in simulated seconds per second
        parts      by name, each `part` that `..._panel(part="...")` can open on its own
        chance     False if the simulation has no randomness, which hides the seed"""
        raise NotImplementedError

    def compute(self, params: Mapping[str, Json]) -> dict[str, Json]:
        """Return the view for these control values.

        It holds whatever the picture's `draw` reads, plus `answers`, `columns`, `numbers`, `summary`, `log`, and
        `guide` (see `guide.py`). With a time bar, add `events` (the times to step through) and `rest_s` (where the
        cursor starts)."""
        raise NotImplementedError

    def prepared(self, params: Mapping[str, Json]) -> Mapping[str, Json]:
        """A hook for intermediate base classes to parse or validate values before `compute` gets them."""
        return params

    def describe_whole(self) -> dict[str, Json]:
        """A hook for intermediate base classes to extend the result of `describe`."""
        return {"presets": []} | self.describe()

    def _answer(self, params: Mapping[str, Json]) -> None:
        values = {name: value for name, value in params.items() if name not in ENVELOPE}
        with uncollected():
            self.view = self._view_of(self.spec, values) | {"seq": params.get("seq", 0)}

    def view_of(self, values: Mapping[str, Json]) -> dict[str, Json]:
        """Return the complete view for these values, without assuming that the browser has cached anything."""
        with uncollected():
            return self._view_of(self.spec, values)

    def _view_of(self, spec: Mapping[str, Json], values: Mapping[str, Json]) -> dict[str, Json]:
        try:
            with without_progress():
                return {"seq": 0, **time_limit().run(lambda: self.compute(self.prepared(clean(spec, values))))}
        except (Exception, LearnerTimeout) as error:
            return {"seq": 0, "error": _error_line(error)}

    def text(self) -> str:
        """Return the title, the question, and the simulation's result as plain text."""
        lines = [self.spec["title"]]
        if self.spec["question"]:
            lines.append(self.spec["question"]["text"])
        lines += [self.view[key] for key in ("error", "notice", "summary") if self.view.get(key)]
        return "\n".join(lines)

    def __repr__(self) -> str:
        return self.text()

    def _repr_mimebundle_(self, **kwargs: Any) -> tuple[dict[str, Json], dict[str, Json]] | dict[str, Json] | None:
        """Add a placeholder for places that can't show a widget, such as a saved or exported notebook."""
        bundle = super()._repr_mimebundle_(**kwargs)
        if bundle:
            data = bundle[0] if isinstance(bundle, tuple) else bundle
            data["text/plain"] = _placeholder(self.spec["title"])
        return bundle


__all__ = [
    "SEED_MAX",
    "Json",
    "LearnerTimeout",
    "Panel",
    "choice",
    "clean",
    "controls_of",
    "defaults_of",
    "explain",
    "group",
    "grouped",
    "hidden_list",
    "number",
    "outcome",
    "part",
    "preset",
    "question",
    "slider",
    "text_number",
    "time_limit",
    "toggle",
]
