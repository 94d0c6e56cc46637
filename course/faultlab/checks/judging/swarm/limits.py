"""Works out how long an outage must last to reach a limit in the learner's code, such as 3,000 retries.

No fixed length can outlast every limit, and most solutions have none. The numbers only choose which legal schedule to
run, so a wrong guess wastes time but can't fail correct code.
"""

import re
from collections.abc import Iterator, Sequence
from functools import partial

from faultlab.checks.judging.protocols.evidence import shared
from faultlab.checks.judging.trial import Trial

NUMBER = re.compile(r"-?\d+(?:\.\d+)?")
MARGIN = 1.1  # a rate comes from a short sample


def candidates(t: Trial) -> list[int]:
    """Return the numbers in the learner's class, in ascending order."""
    return shared(t, "constants", partial(t.subject._constants, t.objects[0]))


def seconds_to_reach(limits: Sequence[int], before: str, after: str, sample_s: float) -> Iterator[float]:
    """Given the text of a state at two times, yield how long each counter needs to reach each limit, or zero."""
    for old_text, new_text in zip(NUMBER.findall(before), NUMBER.findall(after), strict=False):
        value = float(new_text)
        if rate := (value - float(old_text)) / sample_s:
            yield from (MARGIN * (limit - value) / rate for limit in (0, *limits))
