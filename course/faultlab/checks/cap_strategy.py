"""The short name that notebooks use for `exercises.cap.cap_strategy`. Both names are one module."""

import sys

from faultlab.checks.exercises.cap import cap_strategy

sys.modules[__name__] = cap_strategy
