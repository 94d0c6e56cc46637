"""The short name that notebooks use for `exercises.bank.consistency`. Both names are one module."""

import sys

from faultlab.checks.exercises.bank import consistency

sys.modules[__name__] = consistency
