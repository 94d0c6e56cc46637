"""An environment from before Faultlab 0.3.0 loads nbgrader's configuration from this path.

traitlets ignores a missing file, so without this one, nbgrader would run submissions outside the sandbox.
"""

from pathlib import Path

load_subconfig("config.py", path=str(Path(__file__).parent / "nbgrader_ext"))  # type: ignore[name-defined]  # noqa: F821
