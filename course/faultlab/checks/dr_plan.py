"""The short name that notebooks use for `exercises.disaster_recovery.dr_plan`. Both names are one module."""

import sys

from faultlab.checks.exercises.disaster_recovery import dr_plan

sys.modules[__name__] = dr_plan
