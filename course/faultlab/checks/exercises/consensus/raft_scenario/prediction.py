"""Reads the PREDICTION dict of exercise 3.5. A blank answer is not attempted, and a malformed one fails its check."""

import math
import re
from difflib import get_close_matches
from typing import Any

from faultlab.checks.judging import Trial
from faultlab.formatting import shorten
from faultlab.i18n import N_, _
from faultlab.models.raft_story import NAMES, answers
from faultlab.sim.plain import literal

SHOWN_MAX = 80  # characters of an answer that a message quotes


def written(key: str) -> str:
    return f'PREDICTION["{key}"]'


def is_blank(value: Any) -> bool:
    """Whether the value holds only the template's None placeholders."""
    if isinstance(value, dict):
        return all(map(is_blank, value.values()))
    return value is None or (isinstance(value, list | tuple | set) and all(map(is_blank, value)))


def attempted(entry: Any) -> bool:
    """Whether the entry has an answer. The empty set counts, because it means "no nodes"."""
    return entry == set() or not is_blank(entry)


def answer_at(t: Trial, key: str) -> Any:
    """Return the answer to a question. A blank one counts as not attempted."""
    prediction = t.value(t.objects[0])
    if not isinstance(prediction, dict):
        t.fail(_("PREDICTION should be a dict, as in the template."))
    answer = prediction.get(key)
    if not attempted(answer):
        _reject_misspelling(t, prediction, key)
        t.not_attempted()
    if isinstance(answer, dict):  # stored notebooks can hold these, which answer questions about another scenario
        text = N_(
            "{where} is a dict, but this question takes one number or one set of nodes. If your copy of the exercise "
            "asks for a dict, it describes another scenario. Get the current copy, and answer its questions."
        )
        t.fail(_(text, where=written(key)))
    return answer


def _reject_misspelling(t: Trial, prediction: dict[Any, Any], key: str) -> None:
    """Fail if the answer for `key` may be under an unknown key."""
    unknown_keys = [name for name, value in prediction.items() if name not in answers() and attempted(value)]
    closest = {name: get_close_matches(str(name).lower(), answers(), n=1) for name in unknown_keys}
    typos = [name for name in unknown_keys if closest[name] == [key]]
    if key not in prediction:  # then a key that resembles no question could be this one too
        typos += [name for name in unknown_keys if not closest[name]]
    if typos:
        text = N_("PREDICTION has an unknown key, {unknown}, and no answer for {key}. Check the spelling.")
        t.fail(_(text, unknown=brief(typos[0]), key=brief(key)))


def nodes_at(t: Trial, key: str) -> set[str]:
    """Return the set of nodes that answers a question. It may also be one string, such as "BC"."""
    value = answer_at(t, key)
    if isinstance(value, str):
        names = re.findall(r"[^\s,]", value)
        if len(value) > 1 and not set(names) <= set(NAMES):
            # Quote the whole string: an error about one of its letters would be confusing.
            text = N_('Expected {where} to be a set of names, such as {{"C", "D"}}, but got {value}.')
            t.fail(_(text, where=written(key), value=brief(value)))
        value = names
    if not isinstance(value, list | tuple | set):
        t.fail(_("Expected {where} to be a set, but got {value}.", where=written(key), value=brief(value)))
    for item in value:
        if not isinstance(item, str) or item not in NAMES:
            text = N_("{where} contains {value}, which isn't valid. Choose from {known}.")
            t.fail(_(text, where=written(key), value=brief(item), known=", ".join(map(repr, NAMES))))
    return set(value)


def brief(value: Any) -> str:
    """Format a value for a message, with sets in a stable order and long values truncated."""
    try:
        text = literal(value)
    except TypeError, ValueError:
        text = repr(value)
    return shorten(text, SHOWN_MAX)


def is_number(value: Any) -> bool:
    return type(value) in (int, float) and math.isfinite(value)
