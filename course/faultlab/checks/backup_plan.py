"""The short name that notebooks use for `exercises.backup.backup_plan`. Both names are one module."""

import sys

from faultlab.checks.exercises.backup import backup_plan

sys.modules[__name__] = backup_plan
