"""A card's traceback doesn't show where on disk the code is."""

import sys
from types import SimpleNamespace

from IPython.core.compilerop import CachingCompiler

from faultlab.checks.judging.results.card import WRONG, Verdict


def test_a_traceback_names_a_cell_by_its_number_and_a_module_by_its_file(monkeypatch):
    cell = "/var/folders/T/ipykernel_7/1234.py"
    compiler = CachingCompiler()
    compiler._filename_map[cell] = 3
    monkeypatch.setattr(sys.modules["IPython"], "get_ipython", lambda: SimpleNamespace(compile=compiler))
    traceback = f'  File "{cell}", line 5, in call\n    wait("/")\n  File "/usr/lib/threading.py", line 9, in wait\n'
    verdict = Verdict("breaker.answers", WRONG, traceback=traceback)
    assert '  File "In[3]", line 5, in call\n    wait("/")\n  File "threading.py", line 9' in verdict.to_text()
    assert "In[3]" in verdict.to_html() and "ipykernel_7" not in verdict.to_html()
