"""Pickles a client for another process, including a function that was defined in a notebook or a test.

Such a function often uses a session, a connection pool, or a retry decorator. Pickle rejects their locks and sockets,
so the copy gets new ones, as it would if the other process had created the object itself.
"""

import io
import os
import random
import socket
import ssl
import sys
import threading
from pathlib import Path
from typing import Any

import cloudpickle

# How to make a new object of each type.
FRESH = {
    threading.Lock: threading.Lock,
    type(threading.RLock()): threading.RLock,
    threading.local: threading.local,
    ssl.SSLContext: ssl.create_default_context,
    # A pooled connection is to some other server, so the client won't use it.
    socket.socket: socket.socket,
    ssl.SSLSocket: socket.socket,
}


class _Pickler(cloudpickle.Pickler):
    def reducer_override(self, value: Any) -> Any:
        if type(value) in FRESH:
            return FRESH[type(value)], ()
        # Copies of one generator would draw the same jitter, and the callers would seem to retry in lockstep.
        if isinstance(value, random.Random) or _is_numpy_generator(value):
            return type(value), ()
        return super().reducer_override(value)


def _is_numpy_generator(value: object) -> bool:
    module = sys.modules.get("numpy.random")
    return module is not None and isinstance(value, module.BitGenerator | module.RandomState)


def pickled(client: object) -> bytes:
    # Depending on pytest's import mode, another process may be unable to import the test's module.
    test_file = os.environ.get("PYTEST_CURRENT_TEST", "").partition("::")[0]
    tests = {module for name, module in sys.modules.copy().items() if name.rpartition(".")[2] == Path(test_file).stem}
    for module in tests:
        cloudpickle.register_pickle_by_value(module)
    try:
        buffer = io.BytesIO()
        _Pickler(buffer).dump(client)
        return buffer.getvalue()
    finally:
        for module in tests:
            cloudpickle.unregister_pickle_by_value(module)
