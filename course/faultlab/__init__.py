"""Faultlab: the library behind the course on reliable distributed systems.

`sim` runs systems in virtual time, `models` has the reference implementations, `widgets` and `plots` visualize them,
`checks` tests a learner's implementation, and `live` drives real servers. docs/architecture.md covers the rest.
"""

from typing import TYPE_CHECKING

from faultlab.i18n import language, use_language
from faultlab.wording import said

__all__ = ["language", "said", "use_language"]

if TYPE_CHECKING:
    # Type checkers mustn't see `__getattr__`, or they'd accept any misspelled name.
    __version__: str
else:

    def __getattr__(name: str) -> str:
        """Look up `__version__` only on demand, because reading a package's metadata is slow."""
        if name != "__version__":
            raise AttributeError(f"module {__name__!r} has no attribute {name!r}")
        from importlib import metadata

        try:
            return metadata.version("faultlab")
        except metadata.PackageNotFoundError:
            raise AttributeError("faultlab has no __version__, because this copy isn't installed") from None
