"""What the debrief says that each action did."""

from typing import NamedTuple

from faultlab.i18n import N_, _
from faultlab.models.oncall import effects
from faultlab.models.oncall.actions import Action
from faultlab.models.oncall.debrief import Debrief
from faultlab.models.oncall.drill import Drill

_TEXTS = {
    effects.HELPED: N_("it helped"),
    effects.HELPED_AT_FIRST: N_("it helped only at first"),
    effects.BACKFIRED: N_("it helped at first, but then made things worse"),
    effects.REDUNDANT: N_("right, but something else fixed it first"),
    effects.NOT_ENOUGH: N_("it wasn't enough"),
    effects.TOO_EARLY: N_("it came too early, and made things worse"),
    effects.UNDONE: N_("it undid an earlier action"),
    effects.UNDONE_TOO_SOON: N_("undoing the earlier action made things worse"),
    effects.NO_EFFECT: N_("it didn't reduce the errors"),
    effects.HURT: N_("it made things worse"),
}


class Effect(NamedTuple):
    kind: str  # HURT for anything that did harm, even if it cost no points.
    text: str


def describe_effects(drill: Drill, debrief: Debrief) -> list[Effect]:
    described = []
    for action, kind in zip(drill.actions, debrief.effects, strict=True):
        text = _(_TEXTS[kind])
        harm = _harm_to_databases(drill, action)
        if harm and kind == effects.HELPED:
            text = _("it traded one problem for another: {harm}", harm=harm)
        elif harm:
            text = harm
        described.append(Effect(effects.HURT if harm or kind in effects.HARMFUL else kind, text))
    return described


def _harm_to_databases(drill: Drill, action: Action) -> str:
    if effects.exhausts_connections(drill, action):
        return _("it exhausted the database's connections")
    if name := effects.overloaded_database(drill, action):
        return _("it overloaded the {name}", name=name)
    return ""
