"""The short name that notebooks use for `exercises.bank.documents`. Both names are one module."""

import sys

from faultlab.checks.exercises.bank import documents

sys.modules[__name__] = documents
