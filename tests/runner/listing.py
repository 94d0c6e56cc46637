"""`python -m pytest --collect-only -qq -p tests.runner.listing` prints each test with its tier."""

import pytest

from tests.runner.tiers import tier_of_item


def pytest_collection_finish(session: pytest.Session) -> None:
    for item in session.items:
        print("tier", tier_of_item(item), item.nodeid)
