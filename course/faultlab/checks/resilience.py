"""The short name that notebooks use for `exercises.bank.resilience`. Both names are one module."""

import sys

from faultlab.checks.exercises.bank import resilience

sys.modules[__name__] = resilience
