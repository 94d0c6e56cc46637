"""A node's listening socket. The parent owns it and hands it to each of the node's processes in turn.

That keeps the port reserved across restarts with a single socket. With several sockets on one port, operating systems
differ in which one gets a connection.
"""

import asyncio
import contextlib

from faultlab.live.nodes.transport import reserve
from faultlab.live.server import reset


class Listener:
    """A listening socket on loopback. Use it only on the cluster's event loop."""

    def __init__(self) -> None:
        self._loop = asyncio.get_running_loop()
        self._socket = reserve()
        self._socket.listen()
        self._socket.setblocking(False)
        self.port: int = self._socket.getsockname()[1]

    def fileno(self) -> int:
        return self._socket.fileno()

    def start_rejecting(self) -> None:
        """Reset connections while the node is down. Otherwise, its next process would get the messages it missed."""
        self._loop.add_reader(self._socket, self._reject)

    def stop_rejecting(self) -> None:
        self._loop.remove_reader(self._socket)

    def close(self) -> None:
        self.stop_rejecting()
        self._socket.close()

    def _reject(self) -> None:
        with contextlib.suppress(OSError), self._socket.accept()[0] as connection:
            reset(connection)
