"""What the hub's tests share."""

import functools
import sys
from pathlib import Path

import pytest

import install


@pytest.fixture(scope="session")
def build_wheel(tmp_path_factory):
    """Builds a wheel from a tuple of files, once for each tuple."""
    return functools.cache(
        lambda files: install.build_wheel(Path(sys.executable), files, tmp_path_factory.mktemp("wheel"))
    )
