"""A node's listening socket. The parent owns it and hands it to each of the node's processes in turn.

So the port never changes hands, and it has only one socket. Systems disagree on which of several sockets gets a client.
"""

from __future__ import annotations

import asyncio
import contextlib

from faultlab.live.nodes.transport import reserve
from faultlab.live.server import reset


class Listener:
    """Use it on the cluster's event loop."""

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
