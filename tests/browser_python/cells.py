"""Run by the browser's Python: the cells of notebooks, each notebook in a fresh shell; a JSON line tells of each cell.

`given` has the paths of JSON files, each a list of sources.
"""

import json
import sys
import time

import pyodide_js
from IPython.core.interactiveshell import InteractiveShell
from IPython.utils.capture import capture_output

# Panels talk to the notebook's page, which is not there.
InteractiveShell.send_comm = lambda *_message, **_more: None

for path in given:  # noqa: F821 - set by run.mjs
    with open(path, encoding="utf-8") as file:
        sources = json.load(file)
    shell = InteractiveShell._instance = InteractiveShell()
    for source in sources:
        # As in a notebook, a wheel is loaded only once a cell imports it.
        for wheel in ("networkx", "urllib3"):
            if f"import {wheel}" in source:
                await pyodide_js.loadPackage(wheel, messageCallback=lambda _message: None)  # noqa: F704
        begun_s = time.perf_counter()
        with capture_output() as output:
            result = shell.run_cell(source)
        error = result.error_before_exec or result.error_in_exec
        told = {
            "source": source,
            "error": repr(error) if error else "",
            "warned": output.stderr,
            "said": output.stdout,
            "shown": [shown.data.get("text/plain", "") for shown in output.outputs],
            "took_s": round(time.perf_counter() - begun_s, 1),
        }
        # What is printed goes to a notebook's page, which is not there.
        print(json.dumps(told), file=sys.__stdout__, flush=True)
