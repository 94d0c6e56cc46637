"""A learner's typo is explained in their language, but a trace is the same in every language."""

import json

import pytest

from faultlab import i18n, said
from faultlab.checks.judging import runs
from faultlab.checks.judging.protocols.outcomes import outcome_of
from faultlab.models.failover import Step, runbook_graph
from faultlab.sim import Node, Scenario, World, crash, explore, host, simulate
from faultlab.sim.codec import pack
from faultlab.sim.error_text import error_text
from faultlab.sim.handler_errors import HandlerWarning


class Misaddressed(Node):
    def on_start(self, ctx):
        ctx.send("Z", "ping")


def sent_by_the_sandbox():
    (error,) = World({"A": Misaddressed}, Scenario(1)).run().trace().errors
    text = error.error.values["text"]
    return host.portable(host.failure("on_start", ValueError(text)))


@pytest.mark.parametrize(
    ("mistake", "english", "russian"),
    [
        (lambda: simulate({"A": Node}, 1, faults=[crash("Z", 0.5)]), "unknown node 'Z'", "неизвестный узел 'Z'"),
        (lambda: explore({"A": Node}, [], network="fifi"), "unknown network 'fifi'", "неизвестная сеть 'fifi'"),
        (lambda: runbook_graph([Step("a", 1, ("b",))]), "unknown step 'b'", "неизвестного шага 'b'"),
    ],
)
def test_a_wrong_argument_is_rejected_in_the_readers_language(mistake, english, russian):
    for language, expected in (("en", english), ("ru", russian)):
        with i18n.speaking(language), pytest.raises(ValueError, match=expected):
            mistake()


def test_a_handlers_mistake_is_shown_in_russian_and_recorded_in_english():
    with i18n.speaking("ru"), pytest.warns(HandlerWarning, match="такого узла нет"):
        russian = simulate({"A": Misaddressed}, 1)
    with pytest.warns(HandlerWarning, match="no such node"):
        english = simulate({"A": Misaddressed}, 1)
    assert russian.errors[0].error == english.errors[0].error
    assert list(russian.rows) == list(english.rows)


def test_a_handlers_mistake_stays_translatable_outside_the_sandbox():
    line = outcome_of(pack(sent_by_the_sandbox()), {})["error"]
    assert "no such node" in line
    with i18n.speaking("ru"):
        assert "такого узла нет" in said(line)
        assert "такого узла нет" in runs._handler_error_message("A", line)


@pytest.mark.parametrize(
    "message", [3, "{", "[]", "3", "[" * 1500, json.dumps({"text": "other", "template": "Leader"})]
)
def test_a_malformed_message_from_the_sandbox_leaves_the_english_text(message):
    line = outcome_of(pack(sent_by_the_sandbox() | {"message": message}), {})["error"]
    with i18n.speaking("ru"):
        assert "no such node" in said(line)


def test_a_number_too_large_to_format_leaves_the_english_text():
    with i18n.speaking("ru"):
        assert error_text("client {name}", name=1e308) == "client 1e+308"
