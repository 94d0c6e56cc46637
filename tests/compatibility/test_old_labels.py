"""The panels' released label functions still return all their original keys."""

from pkgutil import resolve_name

import pytest

from faultlab.i18n import speaking
from tests.compatibility.releases import saved

LINES = [line.split() for path in saved("label_keys.txt") for line in path.read_text("utf-8").splitlines()]


@pytest.mark.parametrize("language", ["en", "ru"])
def test_no_label_is_missing(language):
    assert LINES
    with speaking(language):
        for function, *keys in LINES:
            assert set(keys) <= resolve_name(function)().keys(), function
