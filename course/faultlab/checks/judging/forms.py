"""The released interface for parsing plans. New code uses `schema`."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from faultlab.checks.judging.schema import T, parse_plan
from faultlab.checks.judging.subject import Ref
from faultlab.checks.judging.trial import Trial
from faultlab.legacy.moved import old_attributes

__getattr__ = old_attributes(__name__, "faultlab.legacy.checks.forms")


def plan_of(t: Trial, read_in: Callable[[Any], T | None], plan: Ref | None = None) -> T:
    return parse_plan(t, read_in, plan)
