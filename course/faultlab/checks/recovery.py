"""The short name that notebooks use for `exercises.bank.recovery`. Both names are one module."""

import sys

from faultlab.checks.exercises.bank import recovery

sys.modules[__name__] = recovery
