"""On a JupyterHub, only the learner who started a Dask cluster can use it."""

import http.client
import ssl

import pytest
from distributed.comm import connect

from faultlab.live import dask_client


def status(port, path):
    connection = http.client.HTTPConnection("127.0.0.1", port, timeout=60)
    try:
        connection.request("GET", path)
        return connection.getresponse().status
    finally:
        connection.close()


@pytest.mark.slow
def test_on_a_hub_there_is_no_dashboard_and_the_scheduler_needs_a_certificate(monkeypatch, capsys):
    monkeypatch.setenv("JUPYTERHUB_USER", "ann")
    with dask_client(workers=1) as client:
        assert client.submit(sum, [1, 2]).result() == 3
        assert "http" not in capsys.readouterr().out
        scheduler = client.cluster.scheduler
        ports = [scheduler.http_server.port, *client.run(lambda dask_worker: dask_worker.http_server.port).values()]
        assert {status(port, path) for port in ports for path in ("/status", "/json/counts.json", "/health")} == {404}
        assert scheduler.address.startswith("tls://127.0.0.1:")
        anonymous = ssl.create_default_context()
        anonymous.check_hostname, anonymous.verify_mode = False, ssl.CERT_NONE
        with pytest.raises(OSError):
            client.sync(connect, scheduler.address, timeout=0.5, ssl_context=anonymous)
