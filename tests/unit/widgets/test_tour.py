"""The tour's check accepts any fix for the double charge, and explains every other answer."""

from __future__ import annotations

import re
import textwrap

import nbformat
import pytest
from IPython.core.formatters import DisplayFormatter

from faultlab.authoring.build import LANGUAGES, ROOT
from faultlab.i18n import speaking
from faultlab.widgets.tour import VERMILLION, judge

CHARGE = "bank.charge(customer, amount)"
PAIR = "key = customer, key\n"


def answer(body, decorator=""):
    names = {"seen": {}, "log": []}
    exec(f"import functools\n{decorator}\ndef pay(bank, key, customer, amount):\n{textwrap.indent(body, '  ')}", names)
    return names["pay"]


def remembering(key):
    return f"if {key} not in seen: seen[{key}] = {CHARGE}\nreturn seen[{key}]"


@pytest.mark.parametrize("language", LANGUAGES)
def test_the_tours_cell_fails_once_without_raising_and_its_solution_passes(language, monkeypatch):
    shown = []
    monkeypatch.setattr("IPython.display.display", lambda card: shown.append(DisplayFormatter().format(card)[0]))
    cells = [cell.source for cell in nbformat.read(ROOT / "course" / language / "start-here.ipynb", 4).cells]
    task = next(cell for cell in cells if "check_payments" in cell)
    solution = re.search(r"(?s)```python\n(.*?)```", "".join(cells))[1]
    fixed = re.sub(r"def pay.*\n(?: .*\n)+", solution, task)
    unscoped = re.sub(r"\(customer, key\)|customer, key(?=])", "key", fixed)
    names = {}
    with speaking(language):
        for source in (task, fixed, fixed, task.splitlines()[-1], task, unscoped):
            exec(source, names)
    assert "".join(bundle["text/plain"][0] for bundle in shown) == "✗✓✓✓✗✗"
    assert [bundle["text/html"].count("$20") for bundle in shown] == [3, 2, 2, 2, 3, 0]
    assert "(customer, key)" in shown[-1]["text/plain"]


@pytest.mark.parametrize(
    "pay",
    [
        answer(remembering("(customer, key)")),
        answer(remembering("f'{customer}:{key}'")),
        answer(f"seen_by = seen.setdefault(customer, {{}})\n{remembering('key').replace('seen', 'seen_by')}"),
        answer(f"return {CHARGE}", "@functools.cache"),
        answer(f"{PAIR}try: return seen[key]\nexcept KeyError: return seen.setdefault(key, {CHARGE})"),
        answer(f"{PAIR}if key not in dict(log): log.append((key, {CHARGE}))\nreturn dict(log)[key]"),
        answer(f"{PAIR}seen[key] = seen.get(key) or bank.charge(amount=amount, customer=customer)\nreturn seen[key]"),
    ],
)
def test_a_correct_answer_passes_even_with_receipts_from_an_earlier_run(pay):
    assert judge(pay).passed and judge(pay).passed


@pytest.mark.slow
@pytest.mark.parametrize(
    ("body", "message"),
    [
        (f"return {CHARGE}", "charged the customer again"),
        ("pass", "wasn't charged"),
        ("return 'receipt-1'", "wasn't charged"),
        *((remembering(key), "A new key is a new payment") for key in ("amount", "customer", "(customer, amount)")),
        *((remembering(key), "the same key as Ann's") for key in ("key", "(key, amount)")),
        (f"if seen.get(key, [0])[0] != customer: seen[key] = customer, {CHARGE}\nreturn seen[key][1]", "again"),
        (f"if key not in seen: seen.clear()\n{remembering('key')}", "again"),
        (f"seen = {{}}\n{remembering('key')}", "again"),
        (f"if key in seen: return seen.pop(key)\n{remembering('key')}", "again"),
        (f"return seen.setdefault(key, {CHARGE})", "again"),
        (f"if key in seen: return\n{remembering('key')}", "returned None instead of their receipt, 'receipt-1'"),
        (f"if key in seen: return [*seen.values()][-1]\n{remembering('key')}", "returned 'receipt-5' instead"),
        (f"seen[key] = {CHARGE}\nreturn {CHARGE}", "more than once"),
        ("return bank.charge(amount, customer)", "wrong customer or amount"),
        ("return seen[key]", "KeyError"),
        ("return bank.charge()", "(line 4"),
        ("raise SystemExit", "SystemExit"),
        ("while True: pass", "didn't return"),
        (f"{CHARGE}\nreturn '<img>'", "'<img>'"),
    ],
)
def test_a_wrong_answer_is_told_what_went_wrong(body, message):
    card = judge(answer(body))
    assert repr(card).startswith("✗") and message in card.message
    assert "<img" not in card._repr_html_()


async def asynchronous(bank, key, customer, amount): ...


@pytest.mark.parametrize("pay", [None, "pay", {}, lambda key: key, asynchronous])
def test_a_malformed_answer_is_shown_the_signature(pay):
    assert "def pay(bank, key, customer, amount)" in judge(pay).message


def test_the_diagram_marks_the_receipt_that_went_to_the_wrong_customer():
    wrong, right = (judge(answer(remembering(key)))._repr_html_() for key in ("key", "(customer, key)"))
    assert "is lost" not in wrong
    assert f"solid {VERMILLION};font-weight:bold" in wrong and f"solid {VERMILLION};font-weight:bold" not in right
