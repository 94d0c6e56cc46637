"""Faultlab: the helper package of the course on reliable distributed systems.

`sim` runs systems in virtual time, `models` holds the reference implementations that the course teaches, `widgets` and
`plots` show them, `checks` says what a correct implementation must do, `live` talks to real servers. For the other
folders and what each may import, see docs/architecture.md.
"""

import sys

from faultlab import _compat
from faultlab.i18n import language, use_language
from faultlab.wording import said

__all__ = ["language", "said", "use_language"]

sys.meta_path.insert(0, _compat.MovedModuleFinder())
