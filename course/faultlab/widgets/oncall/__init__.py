"""The on-call drill's panel. `faultlab.models.oncall` simulates the outage.

The browser owns the state: the drill, the seed, the time, the action log, and what's on screen. It sends all of that
with each request, so Python only caches the run, and can always rebuild it.
"""

from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any

from faultlab.i18n import _
from faultlab.models.oncall import incidents
from faultlab.models.oncall.actions import Action, parse_log
from faultlab.models.oncall.debrief import Debrief, debrief_of
from faultlab.models.oncall.drill import HISTORY_STEP_S, Drill
from faultlab.models.oncall.scenario import ANY, GUIDED, SEED_MAX, candidates, choose
from faultlab.models.oncall.system import DRILL_S, STEP_S
from faultlab.widgets.kit.learner import explain
from faultlab.widgets.kit.panel import Panel
from faultlab.widgets.oncall import report, words
from faultlab.widgets.oncall.screen import Screen

Json = dict[str, Any]
GUIDED_SEED = 1


class _DrillPanel(Panel):
    topic = "oncall"

    def __init__(
        self, drill: str, seed: int | None, actions: Sequence[str], file: Path | None, model: int | None
    ) -> None:
        self._incidents = incidents.load(file) if file else None
        self._options: Json = {"drill": drill, "is_random": seed is None, "actions": list(actions)}
        self._options |= {"file": str(file) if file else None, "model": model}
        self._cache_key: tuple[str, int] | None = None  # the drill and seed of the run in `_screen`
        self._debrief: Debrief | None = None
        first_seed = GUIDED_SEED if seed is None else seed
        # Raise now, in the cell, if the arguments are wrong.
        parse_log(actions)
        self._replay(drill, first_seed, actions=[], elapsed_s=0)
        super().__init__(seed=first_seed)

    def describe(self) -> Json:
        limits = {"step_s": STEP_S, "end_s": DRILL_S, "seed_max": SEED_MAX, "history_step_s": HISTORY_STEP_S}
        return {
            "title": _("On-call drill"),
            "controls": [],
            "words": words.words(),
            "kinds": self._kinds_by_level(),
            **limits,
            **self._options,
        }

    def _kinds_by_level(self) -> dict[str, list[str]]:
        known = self._incidents or incidents.built_in()
        kinds = {level: [name for name in known if known[name].level == level] for level in incidents.LEVELS}
        kinds[ANY] = [incident.name for incident in candidates(ANY, self._incidents)]
        return {level: names for level, names in kinds.items() if names}

    def _view_of(self, spec: Mapping[str, Any], values: Mapping[str, Any]) -> Json:
        # Unlike other panels, this one has no controls to validate, and runs none of the learner's code.
        try:
            return {"seq": 0, **self.compute(values)}
        except Exception as error:
            return {"seq": 0, "error": str(error) if isinstance(error, ValueError) else explain(error)}

    def compute(self, params: Mapping[str, Any]) -> Json:
        name = params.get("drill", self._options["drill"])
        actions = parse_log(params.get("actions", []))
        elapsed_s = params.get("elapsed_s")  # None until the learner starts the drill
        seed = self._unplayed_seed(name, params["seed"], params.get("avoid", []))
        drill = self._replay(name, seed, actions, elapsed_s or 0)
        if elapsed_s is None:
            return self._screen.briefing()
        view = self._screen.view(params, is_guided=name == GUIDED)
        if drill.elapsed_s == DRILL_S:
            self._debrief = self._debrief or debrief_of(drill)
            view["debrief"] = report.view(drill, self._debrief, self._screen, params, is_guided=name == GUIDED)
        return view

    def _unplayed_seed(self, name: str, seed: int, played: list[str]) -> int:
        """Return the first seed from `seed` on whose kind of incident isn't in `played`, if the drill has any such."""
        if played and any(incident.name not in played for incident in candidates(name, self._incidents)):
            while choose(name, seed, self._incidents).incident.name in played:
                seed = (seed + 1) % SEED_MAX
        return seed

    def _replay(self, name: str, seed: int, actions: list[Action], elapsed_s: int) -> Drill:
        """Return the drill after these actions, continuing the cached run if this one extends it."""
        if self._cache_key != (name, seed) or not _can_resume(self._screen.drill, actions, elapsed_s):
            self._screen: Screen = Screen(Drill(choose(name, seed, self._incidents)))
            self._cache_key = (name, seed)
            self._debrief = None
        drill = self._screen.drill
        for action in actions[len(drill.actions) :]:
            drill.act(action)
        drill.advance_to(elapsed_s)
        return drill


def _can_resume(drill: Drill, actions: list[Action], elapsed_s: int) -> bool:
    """Return whether `drill` can reach these actions and this time without going back."""
    applied = len(drill.actions)
    next_event_s = actions[applied].at_s if len(actions) > applied else elapsed_s
    return actions[:applied] == drill.actions and next_event_s >= drill.elapsed_s


def oncall_drill(
    drill: str | None = None,
    *,
    seed: int | None = None,
    actions: Sequence[str] = (),
    file: str | Path | None = None,
    answer: str = "",
    model: int | None = None,
) -> Panel:
    """Get paged for an outage of the capstone's bank, diagnose it, and stop it. Raises ValueError for a wrong argument.

    `drill` is ``"guided"`` (the default), ``"any"``, a level (``"easy"``, ``"medium"``, ``"hard"``, or ``"expert"``),
    or the name of an incident, such as ``"retry-storm"``. The same `seed` always gives the same outage, and without
    one, every drill is new. `actions` is the action log of a run with that seed, which the panel offers to show.
    `file` is a TOML file of your own incidents, which replace the built-in ones. `answer` and `model` have no effect.
    Saved notebooks and shared runs may pass them."""
    if drill is None:
        drill = ANY if file else GUIDED
    if drill == GUIDED and seed is None:
        seed = GUIDED_SEED
    if actions and seed is None:
        raise ValueError(_("An action log needs the seed of its run."))
    return _DrillPanel(drill, seed, actions, Path(file) if file else None, model)
