"""Grading uses a cluster only over TLS or on loopback. Dask's client is a mock here, so nothing connects anywhere."""

from unittest.mock import Mock

import pytest

from autograder.batch.cluster import Cluster
from autograder.workflow.course import CourseError

LOCAL, EVERYWHERE = "tcp://127.0.0.1:8786", "tcp://0.0.0.0:8786"
SETTINGS = Mock(private_dir="")


@pytest.fixture
def connect(monkeypatch):
    connect = Mock()
    connect.return_value.run_on_scheduler.return_value = LOCAL
    connect.return_value.nthreads.return_value = {LOCAL: 1}
    connect.return_value.run.return_value = {}
    monkeypatch.setattr("dask.distributed.Client", connect)
    monkeypatch.setattr("dask.distributed.Security.get_connection_args", lambda *_: {"ssl_context": Mock()})
    return connect


@pytest.mark.parametrize("address", ["tls://dask.invalid:8786", LOCAL, "localhost:8786", "tcp://[::1]:8786"])
def test_tls_and_loopback_are_accepted(connect, address):
    assert Cluster(address, SETTINGS).threads == 1


@pytest.mark.parametrize(
    "address",
    [
        "tcp://192.0.2.1:1",
        "dask.invalid:8786",
        EVERYWHERE,
        ":8786",
        "tcp://127.0.0.1.invalid:1",
        "ws://dask.invalid:8786",
    ],
)
def test_any_other_address_is_refused_before_connecting(connect, address):
    with pytest.raises(CourseError, match="use its tls:// address"):
        Cluster(address, SETTINGS)
    connect.assert_not_called()


def test_tls_without_a_key_is_refused_before_connecting(connect, monkeypatch):
    monkeypatch.setattr("dask.distributed.Security.get_connection_args", lambda *_: {"ssl_context": None})
    with pytest.raises(CourseError, match="no TLS key"):
        Cluster("tls://dask.invalid:8786", SETTINGS)
    connect.assert_not_called()


@pytest.mark.parametrize(("scheduler", "worker"), [(EVERYWHERE, LOCAL), (LOCAL, EVERYWHERE)])
def test_a_cluster_that_is_reached_on_loopback_but_listens_everywhere_is_refused(connect, scheduler, worker):
    client = connect.return_value
    client.run_on_scheduler.side_effect = lambda function: function(Mock(listen_address=scheduler))
    client.run.side_effect = lambda function: {LOCAL: function(Mock(listen_address=worker))}
    with pytest.raises(CourseError, match=f"anyone who can reach {EVERYWHERE}"):
        Cluster(LOCAL, SETTINGS)
    client.close.assert_called_once()
