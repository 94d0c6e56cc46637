"""Everything that the simulator, the model checker, and the models report reaches a Russian reader in Russian."""

from __future__ import annotations

import ast
import copy
import json
import pickle
import re
import shutil
import string
from collections.abc import Iterator
from pathlib import Path

import pytest

from faultlab import i18n, said
from faultlab.authoring.build import CHAPTERS, ROOT
from faultlab.checks.judging.protocols.outcomes import outcome_of
from faultlab.checks.runtime.servant import PACK_ROOM, pack
from faultlab.models import raft_properties
from faultlab.sim import Node, Scenario, Trace, World, always, explore, judge
from faultlab.sim.history import MODELS, Operation, converged
from faultlab.sim.history.sessions import GUARANTEES, monotonic_reads
from faultlab.sim.host import Host, error_line, portable
from faultlab.sim.messages import Message, from_json, joined, msg, nmsg, to_json
from faultlab.sim.plain import literal, plain
from faultlab.sim.trace import step_count
from faultlab.wording import TITLES
from tests.notebooks import test_translations

PACKAGE = ROOT / "course" / "faultlab"
SOURCES = sorted(path for folder in ("sim", "models") for path in (PACKAGE / folder).rglob("*.py"))

W1, W2, R1, R2, R0 = ("write", 1), ("write", 2), ("read", 1), ("read", 2), ("read", None)
# What each client did, one after the other.
HISTORIES = [
    {"ann": [W1], "bob": [R1]},
    {"ann": [W1, R0]},
    {"ann": [W1], "bob": [R2]},
    {"ann": [W1, W2], "bob": [R2, R1]},
    {"ann": [W1, R2], "bob": [W2, R1]},
    {"ann": [W1], "bob": [W2, R1, R2]},
    {"ann": [W1], "bob": [W1]},
    {"ann": [R1, W1]},
]


def history(clients: dict[str, list[tuple[str, int | None]]]) -> list[Operation]:
    return [
        Operation(client, (kind, "x", value), None, at, at + 0.5)
        if kind == "write"
        else Operation(client, (kind, "x"), value, at, at + 0.5)
        for client, calls in clients.items()
        for at, (kind, value) in enumerate(calls)
    ]


@pytest.mark.parametrize("clients", HISTORIES)
def test_every_verdict_on_a_history_can_be_read_in_russian(clients: dict) -> None:
    verdicts = [check(history(clients)) for check in MODELS.values()]
    verdicts += [monotonic_reads(history(clients), given=[other]) for other in GUARANTEES[2:]]
    with i18n.speaking("ru"):
        for verdict in verdicts:
            # The operations themselves are written as in code.
            told = re.sub(r"(ann|bob): (read x|write x=\d)|'x'|None|ann|bob|x", "", said(verdict.because))
            assert not re.search("[A-Za-z]{2,}", told), (verdict.because, told)


def test_replicas_that_differ_are_told_in_russian() -> None:
    with i18n.speaking("ru"):
        assert (
            said(converged({"A": {"x": 1}, "B": {"x": 2}}).because)
            == "значения по ключу ['x'] расходятся: на реплике A — 1, на реплике B — 2"
        )


def test_every_property_of_the_models_and_the_chapters_has_a_russian_name() -> None:
    sources = [*(ROOT / "course" / "faultlab" / "models").glob("*.py"), *(ROOT / CHAPTERS).glob("*.md")]
    names = re.findall(
        r'\b(?:always|sometimes|eventually)\(\s*"([^"]+)"', "".join(p.read_text("utf-8") for p in sources)
    )
    assert {"agreement", "mutual exclusion"} <= set(names)
    assert {*names, *(p.name for p in raft_properties.safety())} <= set(TITLES)


def test_what_a_learner_wrote_stays_as_it_is() -> None:
    with i18n.speaking("ru"):
        assert said("A has heard 2") == "A has heard 2"
        assert said("3 steps") == "3 steps", "a string that only looks like a message"
        assert said(joined(["agreement", step_count(1)], ": ")) == "agreement: 1 шаг", "a value isn't a property name"


def test_a_property_is_shown_by_its_title() -> None:
    assert said("what is chosen stands on a majority") == "a majority stores every chosen command"


@pytest.mark.parametrize(
    ("count", "english", "russian"),
    [
        (1, "1 step", "1 шаг"),
        (3, "3 steps", "3 шага"),
        (11, "11 steps", "11 шагов"),
        (1021, "1,021 steps", "1\u00a0021 шаг"),
    ],
)
def test_a_message_agrees_with_its_count(count: int, english: str, russian: str) -> None:
    assert step_count(count) == said(step_count(count)) == english
    assert in_russian(step_count(count)) == russian


def in_russian(text: str) -> str:
    with i18n.speaking("ru"):
        return said(text)


# The source code


def calls(*names: str) -> Iterator[tuple[str, ast.Call]]:
    for path in SOURCES:
        for node in ast.walk(ast.parse(path.read_text("utf-8"))):
            if isinstance(node, ast.Call) and isinstance(node.func, ast.Name) and node.func.id in names:
                yield f"{path.name}:{node.lineno}", node


def test_every_message_gets_its_values_and_renders_in_russian() -> None:
    """Most messages need a broken protocol to appear, so each call site is rebuilt from its source."""
    found = [item for item in calls("msg", "nmsg", "error_text") if not item[0].startswith("error_text.py")]
    assert len(found) > 80
    for place, call in found:
        plural = ast.unparse(call.func) == "nmsg"
        templates = [ast.literal_eval(argument) for argument in call.args[: 1 + plural]]
        needed = {name for _text, name, _spec, _how in string.Formatter().parse(templates[-1]) if name}
        needed -= {"n"} if plural else set()
        given = {keyword.arg for keyword in call.keywords}
        assert given == needed or None in given, place
        values = dict.fromkeys(needed, "#")
        message = nmsg(*templates, 2, **values) if plural else msg(*templates, **values)
        assert re.search("[а-я]", in_russian(message)), place


def is_prose(node: ast.AST) -> bool:
    parts = node.values if isinstance(node, ast.JoinedStr) else [node]
    text = "#".join(part.value for part in parts if isinstance(part, ast.Constant) and isinstance(part.value, str))
    return len(re.findall(r"\b[a-z]{2,}\b", text)) >= 2 and " " in text


def reasons(tree: ast.AST) -> Iterator[ast.AST]:
    """The expressions that become a reason: what a predicate returns, and whatever is called `because`."""
    for node in ast.walk(tree):
        if isinstance(node, ast.Lambda):
            yield node.body
        elif isinstance(node, ast.FunctionDef) and "Snapshot" in ast.unparse(node.args):
            yield from (inner.value for inner in ast.walk(node) if isinstance(inner, ast.Return) and inner.value)
        elif isinstance(node, ast.Assign) and ast.unparse(node.targets[0]) in ("because", "result.stopped"):
            yield node.value
        elif isinstance(node, ast.Call) and ast.unparse(node.func) in ("Verdict", "self.wrong", "self._decide"):
            yield from node.args


def test_no_reason_is_a_plain_english_string() -> None:
    for path in SOURCES:
        for reason in reasons(ast.parse(path.read_text("utf-8"))):
            options = reason.values if isinstance(reason, ast.BoolOp) else [reason]
            options += [reason.body, reason.orelse] if isinstance(reason, ast.IfExp) else []
            assert not any(map(is_prose, options)), f"{path.name}:{reason.lineno}: use msg()"


@pytest.mark.parametrize("wording", ["no client is waiting for it", "{n} steps"])
def test_rewording_a_template_fails_the_translation_tests(wording: str, tmp_path: Path, monkeypatch) -> None:
    package = tmp_path / "course" / "faultlab"
    shutil.copytree(PACKAGE / "locale", package / "locale")
    source = (PACKAGE / "sim" / "trace.py").read_text("utf-8")
    monkeypatch.setattr(test_translations, "ROOT", tmp_path)
    for cached in (test_translations.marked, test_translations.translated):
        monkeypatch.setattr(test_translations, cached.__name__, cached.__wrapped__)
    (package / "trace.py").write_text(source, "utf-8")
    test_translations.test_every_message_has_a_russian_translation()
    (package / "trace.py").write_text(source.replace(wording, f"{wording} at all"), "utf-8")
    with pytest.raises(AssertionError, match="at all"):
        test_translations.test_every_message_has_a_russian_translation()


# Copies and storage

NESTED = joined(["A: ", error_line("on_start", "KeyError", "{x}"), "; ", step_count(2)])
NESTED_IN_RUSSIAN = "A: исключение KeyError в on_start: {x}; 2 шага"


@pytest.mark.parametrize(
    "copied",
    [
        str,
        copy.copy,
        copy.deepcopy,
        lambda message: pickle.loads(pickle.dumps(message, 0)),
        lambda message: pickle.loads(pickle.dumps(message)),
        lambda message: plain({"reasons": [message]})["reasons"][0],
        lambda message: from_json(json.loads(json.dumps(to_json(message)))),
        lambda message: str(ValueError(message)),
    ],
)
def test_a_copy_is_still_translatable(copied) -> None:
    assert copied(NESTED) == "A: KeyError in on_start: {x}; 2 steps"
    assert in_russian(copied(NESTED)) == NESTED_IN_RUSSIAN


def test_a_message_keeps_the_values_that_it_was_made_with() -> None:
    log = [1]
    message = msg("{node}'s term decreased from {old} to {new}", node=log, old=2, new=1)
    log.append(2)
    assert "[1]" in in_russian(message) and "term decreased" not in in_russian(message)


class Keeps(Node):
    def on_start(self, ctx):
        self.reasons = {NESTED: [NESTED]}
        ctx.disk["reason"] = NESTED
        ctx.send("A", NESTED)


class Fails(Node):
    def on_start(self, ctx):
        ctx.reply("ann.1")
        ctx.set_timer("tick", 0.5)

    def on_timer(self, ctx, timer):
        raise KeyError(7)


def test_a_node_may_keep_and_send_a_message_as_plain_data() -> None:
    assert literal(NESTED) == repr(NESTED)
    assert explore({"A": Keeps}, audit=False).ok
    assert not World({"A": Keeps}).run().trace().errors


def failed_run() -> Trace:
    trace = World({"A": Fails}, Scenario(1, events_max=2)).run().trace(step_count(5))
    return judge(trace, [always("short", lambda s: NESTED)])


def texts_of(trace: Trace) -> list[str]:
    details = [event.detail for event in trace.of("note", "error", "end")]
    return [trace.title, *details, *(finding.because for finding in trace.findings)]


def test_a_trace_is_still_russian_after_json_and_pickle() -> None:
    trace = failed_run()
    expected = [in_russian(text) for text in texts_of(trace)]
    assert len(expected) == 5 and all(re.search("[а-я]", text) for text in expected)
    for again in (Trace.from_json(json.loads(json.dumps(trace.to_json()))), pickle.loads(pickle.dumps(trace))):
        assert again == trace and again.to_json() == trace.to_json()
        assert [in_russian(text) for text in texts_of(again)] == expected
    assert in_russian(repr(trace)).startswith("Trace(1 узел, 6 событий, 0,5 с; A: исключение KeyError в on_timer")


def test_the_templates_in_a_stored_trace_are_optional() -> None:
    data = failed_run().to_json()
    del data["messages"]
    again = Trace.from_json(data)
    assert again == failed_run() and again.to_json() == data


@pytest.mark.parametrize(
    "stored",
    [
        {"template": "{name.__class__} was reworded", "values": {"name": "A"}},
        {"template": "general {name} attacks alone"},
        {"template": "{n} yak", "plural": "{n} yaks", "values": {"n": 2}},
        {"template": "{n} step", "plural": "{n} steps", "values": {"n": "two"}},
    ],
)
def test_a_stored_message_that_no_longer_fits_the_catalog_shows_its_text(stored: dict) -> None:
    assert in_russian(from_json({"text": "as it was saved", **stored})) == "as it was saved"


@pytest.mark.parametrize("messages", [[], {"title": None}, {"title": {}}, {"title": {"text": "x", "parts": [1]}}])
def test_malformed_templates_are_rejected(messages: object) -> None:
    with pytest.raises(ValueError, match="not a trace"):
        Trace.from_json(failed_run().to_json() | {"messages": messages})


def test_a_handler_error_is_still_russian_after_the_model_checker_and_the_pipe() -> None:
    result = explore({"A": Fails}, audit=False)
    assert in_russian(result.findings[0].because) == "A: исключение KeyError в on_timer: 7"
    assert in_russian(result.errors[0].error) == "исключение KeyError в on_timer: 7"
    step = {"name": "A", "names": ["A"], "fields": {}, "disk": {}, "event": ("timer", "tick")}
    sent = json.dumps(pack(portable(Host(Fails).step(step)), [PACK_ROOM]))
    error = outcome_of(json.loads(sent), step)["error"]
    assert isinstance(error, Message) and in_russian(error) == "исключение KeyError в on_timer: 7"
