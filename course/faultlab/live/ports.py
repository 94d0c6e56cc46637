"""Find free loopback ports, and reserve a port while nothing listens on it."""

import contextlib
import socket
from collections.abc import Iterator

from faultlab.live.server import HOST


def free_ports(count: int) -> list[int]:
    """Return distinct ports that are free right now. Another process may still take one before the caller does."""
    with contextlib.ExitStack() as stack:
        sockets = [stack.enter_context(socket.socket()) for _port in range(count)]
        for sock in sockets:
            sock.bind((HOST, 0))
        return [sock.getsockname()[1] for sock in sockets]


@contextlib.contextmanager
def hold_port(listener: socket.socket) -> Iterator[int]:
    """Close a blocking `listener`, and yield its port, which stays in use through an idle connection.

    The port refuses clients, and the system doesn't assign it to anyone else. A server can still listen on it by
    setting SO_REUSEADDR, as `socket.create_server` and asyncio do.

    On Linux, a socket that's bound but doesn't listen would be enough. On macOS, it silently drops connections, even
    those meant for a listener on the same port."""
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
