"""Keys that belong to their callers.

Each account numbers its requests from 1, so a key is shared by several accounts. An entry doesn't name its caller, so
the requests that share a key get different amounts, which lets the audit tell their entries apart.
"""

from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace

from faultlab.live.payments.workload import Request

Entry = tuple[str, str, int]  # the key, the account, and the cents


def with_shared_keys(requests: Iterable[Request], client: int) -> Iterator[Request]:
    counts: Counter[str] = Counter()
    amounts: defaultdict[str, set[int]] = defaultdict(set)
    for request in requests:
        counts[request.source] += 1
        key, amount = f"client{client}-{counts[request.source]}", request.amount
        while amount in amounts[key]:
            amount += 1
        amounts[key].add(amount)
        yield replace(request, key=key, amount=amount)


def with_unique_keys(requests: Iterable[Request]) -> list[Request]:
    """Put each request under the key that the processor would get for it."""
    return [replace(request, key=_unique_key(request)) for request in requests]


def attribute(entries: Iterable[Entry], requests: Sequence[Request]) -> list[Entry]:
    """Put each entry under its request's unique key. One that matches no request gets a key that no request has."""
    unique_keys = {(request.key, request.amount): _unique_key(request) for request in requests}
    attributed = []
    for key, account, amount in entries:
        client_key = key.removesuffix(":refund")
        attributed.append((unique_keys.get((client_key, abs(amount)), f"unknown {client_key}"), account, amount))
    return attributed


def _unique_key(request: Request) -> str:
    return f"{request.source}:{request.key}"
