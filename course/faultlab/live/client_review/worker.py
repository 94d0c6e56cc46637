"""The script that calls a Python client: `python worker.py JOB URL CALLS OUTCOME`.

JOB is a file that says how to get the client. If that fails, or the last call raises, the script writes why to the
file OUTCOME. It runs in the client's own environment, which may have an older Python and no Faultlab.
"""

from __future__ import annotations

import inspect
import ipaddress
import json
import os
import pickle
import pkgutil
import re
import socket
import sys
from collections.abc import Awaitable, Callable
from functools import partial
from typing import Any, NoReturn

URL_NAME = re.compile("url|uri|endpoint", re.IGNORECASE)
rejected_hosts: list[str] = []


def finish(problem: str = "", name: str = "", detail: str = "") -> NoReturn:
    with open(sys.argv[4], "w", encoding="utf-8") as outcome:
        json.dump({"problem": problem, "name": name, "detail": detail, "rejected_hosts": rejected_hosts[:1]}, outcome)
    # The exit marks the moment that the call returned, so it mustn't wait for the client's background threads.
    os._exit(0)


def stay_on_loopback(event: str, arguments: tuple[Any, ...]) -> None:
    """An audit hook. A signature can't show that the client will use its argument rather than a built-in address."""
    if event != "socket.connect":
        return
    sock, address = arguments
    if sock.type != socket.SOCK_STREAM or sock.family not in (socket.AF_INET, socket.AF_INET6):
        return
    try:
        is_loopback = ipaddress.ip_address(address[0]).is_loopback
    except ValueError:
        is_loopback = address[0] == "localhost"
    if not is_loopback:
        rejected_hosts.append(address[0])
        raise PermissionError(f"faultlab blocked a connection to {address[0]}")


def load(job_file: str) -> object:
    with open(job_file, "rb") as file:
        first_folders, client = pickle.load(file)
    sys.path[:1] = first_folders  # in place of this script's folder
    return pkgutil.resolve_name(client) if isinstance(client, str) else pickle.loads(client)


def with_url(client: Any, url: str) -> Callable[[], object]:
    """Return the call to make, or exit if the URL isn't clearly the client's only argument."""
    if not callable(client):
        finish("not_callable", type(client).__name__)
    signature = inspect.signature(client)
    named = [one for one in signature.parameters.values() if one.kind not in (one.VAR_POSITIONAL, one.VAR_KEYWORD)]
    others_are_optional = all(one.default is not one.empty for one in named[1:])
    # In `charge(amount, url=PRODUCTION)`, the URL would go to the wrong parameter.
    if not named or not others_are_optional or (len(signature.parameters) > 1 and not URL_NAME.search(named[0].name)):
        finish("signature", detail=", ".join(signature.parameters))
    if named[0].kind is named[0].KEYWORD_ONLY:
        return partial(client, **{named[0].name: url})
    return partial(client, url)


def make_calls(call: Callable[[], object], count: int) -> BaseException | None:
    """Return the last call's exception, if any. The calls share an event loop, as a connection pool may require."""
    loop = None
    for _number in range(count):
        failure = None
        try:
            result = call()
            if isinstance(result, Awaitable):
                import asyncio  # slow to import, and a sync client doesn't need it

                loop = loop or asyncio.new_event_loop()
                asyncio.set_event_loop(loop)
                loop.run_until_complete(result)
        except BaseException as error:
            failure = error
    return failure


def main() -> None:
    job_file, url, count = sys.argv[1:4]
    sys.addaudithook(stay_on_loopback)
    try:
        call = with_url(load(job_file), url)
    except BaseException as error:
        finish("load", type(error).__name__, str(error))
    if failure := make_calls(call, int(count)):
        finish("raised", type(failure).__name__, str(failure))
    finish()


if __name__ == "__main__":
    main()
