"""Ungraded reviews of what the capstone's task 5 asks learners to add to the draft runbook and map.

They find what's missing, not what's wrong: a person grades the content. Each prints a ✓ or a ✗ for each goal.
"""

import re
from collections.abc import Callable, Iterator

from faultlab.checks.exercises.bank.documents.rules import (
    CHANNEL,
    OUTSIDE,
    STORE,
    Document,
    architecture_in,
    runbook_in,
)
from faultlab.checks.judging.schema import ValidationError
from faultlab.i18n import _

Goal = tuple[bool, str]  # whether it's met, and its description

NUMBER = re.compile(r"(?<![\w-])\d")  # but not the one in "us-west-2"
FAILOVER_ACTIONS = 3
OUTSIDE_SYSTEMS = 5  # the draft's three, the regulator, and one more
# The parts of the notebook's draft that the learner has to rewrite.
DRAFT_PURPOSES = (
    "Holds accounts, transactions, and the payment queue.",
    "Fences a failed primary and promotes a standby.",
)
DRAFT_ENCRYPTION = "AES-256; the security team holds the keys."


def review_runbook(runbook: object) -> None:
    print_review(runbook, runbook_in, runbook_goals)


def review_architecture(architecture: object) -> None:
    print_review(architecture, architecture_in, architecture_goals)


def print_review(
    data: object, parse: Callable[[object], Document | None], goals: Callable[[Document], Iterator[Goal]]
) -> None:
    try:
        document = parse(data) or Document()
    except ValidationError as error:
        print("✗", error)
        return
    for is_met, description in goals(document):
        print("✓" if is_met else "✗", description)


def runbook_goals(runbook: Document) -> Iterator[Goal]:
    timed = [step for step in runbook.entries.get("response", ()) if NUMBER.search(step["do"])]
    text = _('Failover steps whose "action" gives a duration, in digits: {n} (required: 3).', n=len(timed))
    yield len(timed) >= FAILOVER_ACTIONS, text


def architecture_goals(architecture: Document) -> Iterator[Goal]:
    parts = architecture.parts
    stores = {part.name: part for part in parts if part.kind == STORE}
    standbys = [(name, label) for store in stores.values() for name, label in store.calls.items() if name in stores]
    has_paths = bool(standbys) and all(NUMBER.search(label) for _name, label in standbys)
    yield has_paths, _("Recovery paths: the arrow to each standby needs its downtime and data loss, in digits.")

    edge = {part.name for part in parts if part.boundary.lower() == "edge"}
    entry_points = {name for part in parts if part.kind == CHANNEL for name in part.calls}
    has_gateway = bool(entry_points) and entry_points <= edge
    yield has_gateway, _('Network: channels may call only a gateway in the "edge" boundary.')

    has_products = bool(parts) and not any(part.what in DRAFT_PURPOSES for part in parts)
    yield has_products, _('Technology: the ledger and the failover controller each need a product in "purpose".')

    western = [store for store in stores.values() if store.regions == ("us-west-2",)]
    has_keys = bool(western) and all(store.encryption not in ("", DRAFT_ENCRYPTION) for store in western)
    yield has_keys, _('Encryption: the replica in the west needs its own source of keys in "encryption".')

    outside = [part for part in parts if part.kind == OUTSIDE and part.what]
    yield len(outside) >= OUTSIDE_SYSTEMS, _('Outside systems: the map needs two new ones, each with a "purpose".')
