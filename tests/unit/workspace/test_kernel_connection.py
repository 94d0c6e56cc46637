"""A new kernel connection repeats a lost nudge without waiting for Jupyter Server's own retry."""

import asyncio
from types import SimpleNamespace
from unittest.mock import Mock

import pytest
from jupyter_server.services.kernels import websocket

from faultlab.workspace import kernel_connection, lab
from faultlab.workspace.kernel_connection import RETRIES, Connection


@pytest.fixture(autouse=True)
def patched_server(monkeypatch):
    monkeypatch.setattr(Connection, "nudge", lambda connection: connection.connected)
    monkeypatch.setattr(kernel_connection, "RETRY_INTERVAL_S", 0.001)
    kernel_connection.retry_nudges_sooner()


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
        await asyncio.gather(*kernel_connection.retrying)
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


def test_a_nudge_that_returns_no_future_is_left_alone():
    assert Connection.nudge(SimpleNamespace(connected=None)) is None


@pytest.mark.parametrize("missing", ["nudge", "open", "KernelWebsocketHandler"])
def test_the_extension_loads_if_a_patched_name_is_gone(monkeypatch, missing):
    handler = type("Handler", (), {"open": lambda self: None})
    monkeypatch.setattr(websocket, "KernelWebsocketHandler", handler)
    monkeypatch.delattr({"nudge": Connection, "open": handler}.get(missing, websocket), missing)
    for name in ("follow_course_language", "show_own_copies", "add_labextensions"):
        monkeypatch.setattr(lab, name, Mock())
    server = Mock()
    lab._load_jupyter_server_extension(server)
    lab.add_labextensions.assert_called_once_with(server)
    assert missing in str(server.log.warning.call_args.args[-1])
