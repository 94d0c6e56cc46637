"""What a chapter's kernel remembers about its cells. One real kernel serves all the tests."""

import nbformat
import pytest
from jupyter_client.manager import run_kernel

from autograder.lab.cell_runs import MIME

pytestmark = pytest.mark.slow
ANNOUNCE = "from autograder.lab.cell_runs import announce_runs; announce_runs()"


@pytest.fixture(scope="module")
def run():
    """A function that runs code as a cell, and returns what the kernel announces."""
    with run_kernel() as client:

        def run_as(cell_id, code):
            content = {"code": code, "silent": not cell_id, "store_history": True, "stop_on_error": False}
            client.shell_channel.send(client.session.msg("execute_request", content, metadata={"cellId": cell_id}))
            while MIME not in (data := client.get_iopub_msg(timeout=120)["content"].get("data", {})):
                pass
            return data[MIME]

        run_as(None, ANNOUNCE)
        yield run_as


def test_a_reloaded_page_gets_each_cells_last_code_and_outputs(run):
    run("shown", "'old'")
    run("shown", "print('text'); display('shown'); 1 / 0")
    [last] = [entry for entry in run(None, ANNOUNCE)["runs"] if entry["id"] == "shown"]
    assert last["failed"] and last["source"].endswith("1 / 0")
    assert [output["output_type"] for output in last["outputs"]] == ["stream", "display_data", "error"]
    for output in last["outputs"] + run("result", "1")["runs"][0]["outputs"]:
        nbformat.validate(output, ref=output["output_type"], version=4)


def test_only_new_code_or_new_inputs_count_as_a_change(run):
    def changed_at(cell_id, code):
        return run(cell_id, code)["runs"][0]["changedAt"]

    first = [changed_at("a", "x = [1]"), changed_at("b", "y = x")]
    assert [changed_at("a", "x = [1]"), changed_at("b", "y = x")] == first
    assert first[1] < changed_at("a", "x = [2]") < changed_at("b", "y = x")
    assert run("c", "x = [3]")["overwritten"]["a"] == ["x"]


def test_running_a_cell_again_stops_only_the_servers_that_it_started(run):
    start = "from faultlab.live import HTTPServer\nserver = HTTPServer()\nserver.start()\nports.append(server.port)"
    is_open = "import socket\nwith socket.socket() as s: print([s.connect_ex(('127.0.0.1', ports[0])) == 0])"
    run("ports", "ports = []")
    run("start", start)
    run("alias", "same = server")
    run("alias", "same = server")
    assert "True" in run("probe", is_open)["runs"][0]["outputs"][0]["text"]
    run("start", "1 / 0")
    assert "False" in run("probe", is_open)["runs"][0]["outputs"][0]["text"]
