"""Stubs that answer a check's callbacks inside the learner's process, which saves a round trip to the judge.

Some callbacks are predictable: the clock returns the time, and a store accepts what it's given. A check describes that
behavior in the callback's `script` attribute. The RPC server then answers the call itself and reports it in its next
message. The judge replays the reported calls, in order, on the real callbacks. They don't appear in the call log.

    ("clock",)   returns the time, which every message carries; reads aren't reported
    ("accept",)  returns None if its only argument is JSON data

A call that its script doesn't cover goes to the judge as usual. This file is copied into the sandbox.
"""

import json
from collections.abc import Callable, Sequence
from typing import Any

# Maps a call's arguments to its reply, {"value": ...}, or to None if the judge has to answer.
Script = Callable[[Sequence[Any]], "dict[str, Any] | None"]


class Scripts:
    def __init__(self) -> None:
        self.now_s = 0.0  # the clock that one trial's stubs share

    def clock(self) -> Script:
        return lambda args: None if args else {"value": self.now_s}

    def accept(self) -> Script:
        def reply(args: Sequence[Any]) -> dict[str, Any] | None:
            try:
                json.dumps(args)
            except TypeError, ValueError, RecursionError:
                return None
            return {"value": None} if len(args) == 1 else None

        return reply
