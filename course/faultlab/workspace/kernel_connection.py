"""Keeps a notebook from waiting half a second for a kernel that's already running.

Jupyter Server opens a connection once the kernel has published something on it, and it sends a request (a "nudge") to
make that happen. ZeroMQ drops whatever is published before the subscription arrives, so the first nudge is often lost,
and Jupyter Server's retry interval isn't configurable.
"""

import asyncio
from functools import wraps
from typing import Any

from jupyter_server.services.kernels.connection.channels import ZMQChannelsWebsocketConnection as Connection

RETRY_INTERVAL_S = 0.05
# Jupyter Server's own retries take over after these.
RETRIES = 9

# The event loop holds only weak references to its tasks.
retrying: set[asyncio.Task[None]] = set()


def retry_nudges_sooner() -> None:
    nudge = Connection.nudge

    @wraps(nudge)
    def nudge_and_retry(connection: Connection, *arguments: Any, **options: Any) -> Any:
        connected = nudge(connection, *arguments, **options)
        # A busy kernel isn't nudged. Anything but a future comes from a version that we don't know how to speed up.
        if not asyncio.isfuture(connected) or connected.done():
            return connected
        task = asyncio.create_task(retry_until(connected, connection))
        retrying.add(task)
        task.add_done_callback(retrying.discard)
        return connected

    Connection.nudge = nudge_and_retry  # type: ignore[method-assign]


async def retry_until(connected: asyncio.Future[None], connection: Connection) -> None:
    # The replies go to this channel, so the browser never sees them.
    channel = connection.kernel_manager.connect_control()
    try:
        for _retry in range(RETRIES):
            await asyncio.wait([connected], timeout=RETRY_INTERVAL_S)
            if connected.done():
                return
            connection.session.send(channel, "kernel_info_request")
    finally:
        channel.close(linger=0)
