"""Real servers for the tests that need them."""

from __future__ import annotations

import os
from collections.abc import Callable
from pathlib import Path

import pytest

from faultlab.live import conda
from faultlab.live.programs import ETCD


def require(find: Callable[[], Path]) -> Path:
    """Return `find()`, which may download a server. If that fails, skip the test locally but fail it in CI.

    Even CI skips it if conda-forge has no build for an unpinned platform, as with etcd on ARM."""
    try:
        return find()
    except OSError as error:
        is_expected = isinstance(error, conda._NoBuild) and not ETCD.pins
        if os.environ.get("CI", "").lower() in ("1", "true") and not is_expected:
            pytest.fail(str(error))
        pytest.skip(str(error))
