"""A new kernel connection repeats a lost nudge without waiting for Jupyter Server's own retry."""

import asyncio
from types import SimpleNamespace
from unittest.mock import Mock

import pytest

from faultlab.workspace import _kernel_connection
from faultlab.workspace._kernel_connection import RETRIES, Connection


@pytest.fixture(autouse=True)
def patched_server(monkeypatch):
    monkeypatch.setattr(Connection, "nudge", lambda connection: connection.connected)
    monkeypatch.setattr(_kernel_connection, "RETRY_INTERVAL_S", 0.001)
    _kernel_connection.retry_nudges_sooner()


def connect(retries_needed):
    """Connect to a kernel that's first heard after that many retries."""

    async def run():
        connection = SimpleNamespace(connected=asyncio.Future(), kernel_manager=Mock(), session=Mock())

        def answer(*_request):
            if connection.session.send.call_count == retries_needed:
                connection.connected.set_result(None)

        connection.session.send.side_effect = answer
        answer()
        assert Connection.nudge(connection) is connection.connected
        await asyncio.gather(*_kernel_connection.retrying)
        return connection

    return asyncio.run(run())


def test_retries_stop_once_the_kernel_is_heard():
    connection = connect(retries_needed=2)
    channel = connection.kernel_manager.connect_control.return_value
    assert [call.args for call in connection.session.send.call_args_list] == [(channel, "kernel_info_request")] * 2
    channel.close.assert_called_once()


def test_a_silent_kernel_is_left_to_jupyter_servers_own_retries():
    connection = connect(retries_needed=None)
    assert connection.session.send.call_count == RETRIES
    assert not connection.connected.done()
    connection.kernel_manager.connect_control.return_value.close.assert_called_once()


def test_a_connection_that_needs_no_nudge_gets_no_retries():
    connection = connect(retries_needed=0)
    connection.kernel_manager.connect_control.assert_not_called()
    connection.session.send.assert_not_called()
