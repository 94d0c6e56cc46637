"""The short name that notebooks use for `exercises.bank.cap`. Both names are one module."""

import sys

from faultlab.checks.exercises.bank import cap

sys.modules[__name__] = cap
