"""Keep a loopback port while nothing listens on it.

A socket that's bound but doesn't listen would do that on Linux. On macOS, it silently drops connections, even those
meant for a listener on the same port. An established connection has no such effect on either system.
"""

from __future__ import annotations

import contextlib
import socket
from collections.abc import Iterator


@contextlib.contextmanager
def hold_port(listener: socket.socket) -> Iterator[int]:
    """Close a blocking `listener`, and yield its port, which stays in use through an idle connection.

    The port refuses clients, and the system doesn't assign it to anyone else. A server can still listen on it by
    setting SO_REUSEADDR, as `socket.create_server` and asyncio do.
    """
    with contextlib.ExitStack() as stack:
        with listener:
            address = listener.getsockname()
            client = stack.enter_context(socket.create_connection(address))
            accepted, peer = listener.accept()
            while peer != client.getsockname():  # a real client was waiting for this port
                accepted.close()
                accepted, peer = listener.accept()
            stack.enter_context(accepted)
        yield address[1]
