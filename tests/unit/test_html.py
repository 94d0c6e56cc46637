"""The HTML builder escapes by default, so text stays text in everything that's rendered with it."""

import json
from dataclasses import replace
from pathlib import Path
from unittest.mock import patch

import networkx as nx
import pytest
from bs4 import BeautifulSoup

from faultlab import markup
from faultlab.checks.exercises.bank.diagram.architecture import draw_architecture
from faultlab.checks.judging.plans.design_report import design_report
from faultlab.checks.judging.plans.sheet import Row, Sheet
from faultlab.checks.judging.results.card import WRONG, Verdict
from faultlab.checks.judging.results.side_by_side import side_by_side_html
from faultlab.checks.judging.results.story import Event, Story
from faultlab.checks.judging.results.summary import Summary
from faultlab.html_tags import join, tag, with_code
from faultlab.live.nodes import report as nodes
from faultlab.live.payments import chart as payments_chart
from faultlab.live.payments import results as payments
from faultlab.plots import chart, draw_graph, draw_sequence
from faultlab.sim import Node, always, explore
from faultlab.sim.history import Operation
from faultlab.widgets import result_card, tour
from faultlab.widgets.kit.page import Recording, host
from faultlab.widgets.workbench.view import Design, Lane, Requirement, Span, View

HOSTILE = "\"'><xss>&lt;"
PAYMENTS = Path(__file__).parent / "live" / "payments" / "sample.json"


def card(text, **evidence):
    return Verdict("check", WRONG, title=text, message=f"`pay` {text}", traceback=text, snippet=text, **evidence)


def story(text):
    kinds = ("call", "ask", "time", "reply", "done", "note", "wrong")
    return Story([Event(at_s, 0, kind, text, failed=kind == "done") for at_s, kind in enumerate(kinds)])


def search(text):
    return explore({"A": Node}, [always(text, lambda state: text)])


def side_by_side(text):
    kinds = [(None, "note"), (0, "call"), (1, "wait"), (0, "fault")]
    rows = [{"column": column, "kind": kind, "text": text, "outcome": text} for column, kind in kinds]
    table = [[text, text]] * 3
    return side_by_side_html({"setup": text, "columns": [text, text], "rows": rows, "table": table, "wrong": [2]})


def plan_report(text):
    lane = Lane(text, [Span(text, 0, 1)])
    view = View(text, [], [], [Requirement(text, text, text, is_met=False)], [lane])
    return design_report(Design({"scenario": text}, lambda *_: view), "plan")._repr_mimebundle_()["text/html"]


def leader_drill(text):
    history = [Operation("ann", ("write", "k", 1), "ok", 0, 1), Operation("ann", ("read", "k"), text, 2, 3)]
    return nodes.DrillReport(history, [nodes.Failover(text, 1, 0.2, False)], None, problem=text)._repr_html_()


def payment_drill(text):
    report = payments.DrillReport.from_json(json.loads(PAYMENTS.read_text("utf-8")))
    runs = [replace(run, service=text, errors=1, last_error=text) for run in report.runs]
    return replace(report, runs=runs, problem=text, software=text)


def architecture(text):
    service = {"what": text, "region": "both", "boundary": text}
    parts = {"channels": {"web": {"calls": {text: text}}}, "services": {text: service}}
    return draw_architecture(parts)._repr_mimebundle_()["text/html"]


def recording(text):
    spec = {"title": text, "question": text, "presets": []}
    return host(Recording(Path(), spec, [{"view": {"summary": text}}]), 0)


def line_chart(text):
    with chart(text, xlabel=text) as axes:
        axes.plot([1, 2], label=text)


def displayed(draw, *arguments, **options):
    with patch("IPython.display.display") as display:
        draw(*arguments, **options)
    return display.call_args.args[0]._repr_html_()


RENDERERS = {
    "card with a log": lambda text: card(text, log=[[text, text]]).to_html(),
    "card with a checklist": lambda text: card(text, story=Story([Event(0, 0, "note", text)])).to_html(),
    "card with a story": lambda text: card(text, story=story(text)).to_html(),
    "card with a trace": lambda text: card(text, trace=search(text).trace(text).to_json()).to_html(),
    "story": lambda text: story(text).to_html(),
    "side by side": side_by_side,
    "summary": lambda text: Summary([{"title": text, "checks": {"a": 1}, "manual": 1}], {"a": card(text)}).to_html(),
    "sheet": lambda text: Sheet(text, [text], [Row([text], True), Row([text], False, text)], text).to_html(),
    "plan report": plan_report,
    "search": lambda text: result_card(search(text), text).html,
    "leader drill": leader_drill,
    "payment drill": lambda text: payment_drill(text).to_html(),
    "payment timeline": lambda text: payments_chart.timeline(payment_drill(text).runs),
    "architecture": architecture,
    "tour": lambda text: tour.Card(text, [tour.Call(tour.Request(text, text, 5), [], text, None)])._repr_html_(),
    "recording": recording,
    "chart": lambda text: displayed(line_chart, text),
    "graph": lambda text: displayed(draw_graph, nx.DiGraph([(text, "b", {"label": text})]), text, highlight_color=text),
    "sequence": lambda text: displayed(draw_sequence, [text, "b"], text, [text, (text, text), (text, "b", text)]),
}


@pytest.mark.parametrize("name", RENDERERS)
def test_hostile_text_stays_text(name):
    output = RENDERERS[name](HOSTILE)
    assert type(output) is str, "Markup would escape any HTML that a caller adds to it"
    page = BeautifulSoup(output, "html.parser")
    assert page.find("xss") is None
    assert HOSTILE in page.get_text()
    assert "&#" not in page.get_text(), "escaped twice"


def test_text_is_escaped_at_any_depth_and_markup_is_kept():
    assert tag("p", "<", None, [tag("br"), ("&" for _ in range(2))]) == "<p>&lt;<br>&amp;&amp;</p>"
    assert join("<", tag("b")) == "&lt;<b></b>"
    assert with_code("<`a<b`") == "&lt;<code>a&lt;b</code>"


def test_attributes_are_escaped_even_if_they_are_markup():
    element = tag("a", class_='"', aria_label=tag("b"), x=1 / 3, y=0, open=True, hidden=False, style=None)
    assert element == '<a class="&#34;" aria-label="&lt;b&gt;&lt;/b&gt;" x="0.33" y="0" open></a>'


def test_the_public_scrollable_takes_and_returns_html_as_a_plain_string():
    assert ("<hr>" + markup.scrollable("<b>x</b>") + "<hr>").endswith("><b>x</b></div><hr>")
