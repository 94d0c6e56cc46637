"""Tells a learner where their code hung."""

from faultlab.i18n import N_, _
from faultlab.sim.hangs import LATE, LOCK, LOOP, SLEEP, Hang

SENTENCES = {
    LOOP: N_("The loop `{code}` in {function}, line {line}, never ends."),
    LOCK: N_("`{code}` in {function}, line {line}, waits for a lock that's never released."),
    SLEEP: N_("`{code}` in {function}, line {line}, sleeps for longer than the time limit."),
    LATE: N_("It was stopped at `{code}` in {function}, line {line}."),
}


def with_place(message: str, hang: Hang | None) -> str:
    """Add a sentence that names the hang's function and line, unless the message has it or the source is unknown."""
    if hang is None or not hang.code:
        return message
    sentence = _(SENTENCES[hang.kind], code=hang.code, function=hang.function, line=hang.line)
    return message if sentence in message else f"{message} {sentence}".lstrip()
