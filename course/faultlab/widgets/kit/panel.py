"""The base of every panel: what a panel is made of, and how the browser and Python talk.

A panel opens with a question, one picture, and a caption. Explore adds the controls, at most seven at once, the time
bar, and tabs for further views, numbers, and words. It's at most 720 px high, so cause and effect are seen together.

1. Three traits, all plain JSON. `spec` says what the panel consists of (built once, in the learner's language).
   `params` holds the values of the controls and is written by the browser. `view` is what Python computed from them
   and is only read by the browser.
2. Latest wins. The browser has at most one request under way; it carries a number, `seq`, which comes back in `view`.
   While it waits, the newest values replace each other, and one request goes out when the answer is there. So a
   dragged slider never builds a queue.
3. Playing, scrubbing, hovering and changing views happen in the browser alone, and so does what a `local` control
   draws. Python is asked only when the scenario changes.
4. An exception never kills a panel. It becomes `view["error"]`: one line above a dimmed last picture. A topic that
   can still show something puts the line into `view["notice"]` instead, which dims nothing.
5. The verdict on a prediction comes from the simulation: `compute` returns `answers`, for each question by its name
   the option that came true and a sentence with the numbers. Nothing about the outcome is typed in beforehand.
6. Nothing that's visible before the prediction may answer it: question, options, scenario names, controls, `reading`.

Pages without a kernel are made by `kit/page.py`. Left out: state that survives a restart of the kernel (run the cell
again).
"""

from __future__ import annotations

import gc
from collections.abc import Iterable, Iterator, Mapping
from contextlib import contextmanager
from pathlib import Path
from typing import Any

import anywidget
import traitlets

from faultlab._compat import old_parameter
from faultlab.i18n import _, language
from faultlab.widgets.kit import modules, theme
from faultlab.widgets.kit.learner import LEARNER_TIME_MAX_S as LEARNER_TIME_MAX_S  # re-exported for compatibility
from faultlab.widgets.kit.learner import LEARNER_WAIT_MAX_S as LEARNER_WAIT_MAX_S  # re-exported for compatibility
from faultlab.widgets.kit.learner import PACKAGE as PACKAGE  # re-exported for compatibility
from faultlab.widgets.kit.learner import LearnerTimeout, explain, time_limit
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
# What travels in `params` beside the values: the number of the request, and which data the browser has already.
ENVELOPE = ("seq", "have")


def shell_labels() -> dict[str, str]:
    """The words that every panel uses, in the learner's language."""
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


# ---------------------------------------------------------------- the panel


def _picture_of(parts: Path | Iterable[str]) -> Path:
    """The picture module for a list of script names. Only the last name matters, since a module imports the rest."""
    if isinstance(parts, Path):
        return parts
    *_imported, name = parts
    return HERE / "player" / "player.js" if name == "player" else WIDGETS / name / "picture.js"


def script(parts: Iterable[str]) -> str:
    """A panel's JavaScript without the widget entry point. It defines `mountPanel` and `picture`."""
    return modules.joined([HERE / "shell.js", _picture_of(parts)], "")


@old_parameter("parts", _picture_of)
def front_end(picture: Path) -> str:
    """The script of a widget: the shell, and the picture that the module in this file exports."""
    render = "export default { render: ({ model, el }) => mountPanel(model, el, picture) };\n"
    return modules.joined([HERE / "shell.js", picture], render)


@old_parameter("parts", _picture_of)
def style(picture: Path) -> str:
    """The style sheet of a panel: the theme's variables, the common rules, and those of the picture's modules."""
    paths = [HERE / "theme.css", *modules.styles([picture])]
    return "\n".join([theme.css_variables(), *(path.read_text("utf-8") for path in paths)])


def assemble_spec(described: Mapping[str, Json], topic: str, seed: int, reveal: bool) -> dict[str, Json]:
    """What the browser is told once: what a topic described, and what every panel has."""
    spec: dict[str, Json] = {"question": None, "presets": [], "words": {}, "time": None} | dict(described)
    spec["parts"] = list(spec.get("parts", ()))
    shared = {"topic": topic, "language": language(), "labels": shell_labels(), "seed": seed, "reveal": reveal}
    return spec | shared


@contextmanager
def uncollected() -> Iterator[None]:
    """No search for garbage meanwhile: a run makes thousands of small objects, all of them in use, and a full search
    through a notebook's memory takes longer than the run."""
    was = gc.isenabled()
    gc.disable()
    try:
        yield
    finally:
        if was:
            gc.enable()


def _placeholder(title: str) -> str:
    # `widgets/labextensions` recognizes this wording and shows the line when the panel's kernel is gone.
    return _("{title}: an interactive panel. Run the cells above, then run this cell to see it.", title=title)


class Panel(anywidget.AnyWidget):
    """Base class. A topic sets `topic` and writes `describe()` and `compute(params)`; the module says the rest.

    Its picture is `<topic>/picture.js`, with `style.css` beside it. `picture` names another file.
    """

    topic = ""
    picture: Path | None = None
    # Another way to set `picture`: by the name of a built-in one, as in `parts = ("breaker",)`.
    parts: tuple[str, ...] = ()
    # Controls to which a recording gives other values, because with its own a panel takes too long.
    recorded_with: Mapping[str, Json] = {}

    params = traitlets.Dict().tag(sync=True, echo_update=False)
    view = traitlets.Dict().tag(sync=True)
    spec = traitlets.Dict().tag(sync=True)

    def __init_subclass__(cls, **kwargs: Any) -> None:
        own = WIDGETS / cls.topic / "picture.js"
        if isinstance(cls.__dict__.get("parts"), tuple | list) and cls.parts and "picture" not in cls.__dict__:
            cls.picture = _picture_of(cls.parts)
        elif cls.topic and own.exists():
            cls.picture, cls.parts = own, (cls.topic,)
        if cls.picture and "_esm" not in cls.__dict__:
            cls._esm, cls._css = front_end(cls.picture), style(cls.picture)
        super().__init_subclass__(**kwargs)

    def __init__(self, *, seed: int = 1, reveal: bool = False, **params: Json) -> None:
        described = self.describe_whole()
        if "parts" in described and (name := params.pop("part", None)) is not None:
            described = part_of(described, name)
            params = {**described["presets"][0]["params"], **params}
        spec = assemble_spec(described, self.topic, seed, reveal)
        values = clean(spec, {**params, "seed": seed})
        # Sent with the first message: the browser never sees a panel without a view.
        super().__init__(spec=spec, params={**values, "seq": 0}, view=self._view_of(spec, values))
        self.observe(lambda change: self._answer(change["new"]), names="params")

    # -------- what a topic writes

    def describe(self) -> dict[str, Json]:
        """`title`, `question`, `controls`, `presets`, `words`, and where they are needed

        `reading`: one sentence on how the picture is read, shown until the prediction;
        `featured`: the one control to offer after guided playback, which `compute` may override;
        `views`: the names of the picture's views; `time`: `end_s` and `speeds` (seconds a second);
        `parts`: by its name each `part` of the panel that can be opened alone, with `..._panel(part="...")`;
        `chance`: False where nothing is drawn at random, so that no seed is shown.
        """
        raise NotImplementedError

    def compute(self, params: Mapping[str, Json]) -> dict[str, Json]:
        """The data of the picture for these values.

        Anything that the topic's `draw` reads, and `answers`, `columns`, `numbers`, `summary`, `log`, `guide` (see
        `_guide.py`); with a time bar also `events` (where a step goes) and `rest_s` (where the cursor starts).
        """
        raise NotImplementedError

    def prepared(self, params: Mapping[str, Json]) -> Mapping[str, Json]:
        """The values as `compute` wants them: a base class of several topics may read or check some."""
        return params

    def describe_whole(self) -> dict[str, Json]:
        """`describe()`, and what a base class of several topics adds to it."""
        return {"presets": []} | self.describe()

    # -------- the conversation with the browser

    def _answer(self, params: Mapping[str, Json]) -> None:
        values = {name: value for name, value in params.items() if name not in ENVELOPE}
        with uncollected():
            self.view = self._view_of(self.spec, values) | {"seq": params.get("seq", 0)}

    def view_of(self, values: Mapping[str, Json]) -> dict[str, Json]:
        """What these values give, whole: for somebody who has seen nothing yet."""
        with uncollected():
            return self._view_of(self.spec, values)

    def _view_of(self, spec: Mapping[str, Json], values: Mapping[str, Json]) -> dict[str, Json]:
        try:
            return {"seq": 0, **time_limit().run(lambda: self.compute(self.prepared(clean(spec, values))))}
        except (Exception, LearnerTimeout) as error:
            return {"seq": 0, "error": explain(error)}

    # -------- for a notebook that is read without Python

    def text(self) -> str:
        """The panel in words: title, question, and what the simulation shows."""
        lines = [self.spec["title"]]
        if self.spec["question"]:
            lines.append(self.spec["question"]["text"])
        lines += [self.view[key] for key in ("error", "notice", "summary") if self.view.get(key)]
        return "\n".join(lines)

    def __repr__(self) -> str:
        return self.text()

    def _repr_mimebundle_(self, **kwargs: Any) -> tuple[dict[str, Json], dict[str, Json]] | dict[str, Json] | None:
        """Where no widget can be shown (a saved notebook, an export): the title, and how to get the picture."""
        bundle = super()._repr_mimebundle_(**kwargs)
        if not bundle:
            return bundle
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
