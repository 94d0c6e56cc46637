"""Released names of `faultlab.checks.exercises.cap.strategies`."""

from faultlab.checks.exercises.cap.strategy_requirements import demanded as demanded
from faultlab.checks.exercises.cap.strategy_requirements import graded as graded
from faultlab.checks.exercises.cap.strategy_requirements import measured as measured
from faultlab.checks.judging import quantities
from faultlab.checks.judging.quantities import SHOWN_CHARS_MAX as SHOWN_CHARS_MAX
from faultlab.checks.judging.quantities import brief as brief
from faultlab.checks.judging.schema import ValidationError

NotAStrategy = ValidationError
seconds = quantities.seconds_up


def percent(share: float) -> str:
    return quantities.percent_down(share)
