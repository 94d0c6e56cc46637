"""What the laboratory says, in the learner's language.

`sim` and `models` speak English and know of no languages. `said(text)` finds a sentence of theirs again by its form, or
a property by its name, and says the same in the language in use:

    print(verdict.status, "-", said(verdict.because))

What is not known here is returned as it is, and in English everything is. Code looks a property up by the name that it
was given, in every language: `result.trace("one holder")`.
"""

from __future__ import annotations

import re
from functools import cache

from faultlab.i18n import N_, _, language

# Names of properties: those of the models, and those that the chapters make up.
NAMES = (
    N_("no handler fails"),
    # Raft
    N_("Election Safety"),
    N_("Leader Append-Only"),
    N_("Log Matching"),
    N_("Leader Completeness"),
    N_("State Machine Safety"),
    N_("Durability"),
    N_("Refused Is Not Done"),
    N_("One Vote"),
    N_("Terms Only Grow"),
    N_("Terms Are Exchanged"),
    N_("a leader is elected"),
    N_("an entry is committed"),
    N_("an entry is applied on every node"),
    N_("one leads, and the others follow"),
    # Paxos and its relatives
    N_("agreement"),
    N_("validity"),
    N_("one value in a ballot"),
    N_("promises are kept"),
    N_("what is learned is chosen"),
    N_("a value is chosen"),
    N_("a client is answered"),
    N_("a value is chosen and told"),
    N_("one command in a slot"),
    N_("one command in a ballot and slot"),
    N_("what is chosen stands on a majority"),
    # Generals, and transactions
    N_("nobody attacks alone"),
    N_("B attacks only if he was told to"),
    N_("both attack"),
    N_("consistency"),
    N_("no commit before all are prepared"),
    N_("all commit"),
    N_("all abort"),
    # Primaries and standbys
    N_("one primary"),
    N_("one primary for each epoch"),
    N_("clients find a primary"),
    N_("the standby takes over"),
    N_("another server takes over"),
    N_("no acknowledged change is lost"),
    # Session guarantees
    N_("read your writes"),
    N_("monotonic reads"),
    N_("monotonic writes"),
    N_("writes follow reads"),
    # Chapters
    N_("one holder"),
    N_("somebody holds it"),
    N_("one copy"),
    N_("Bob reads 1"),
    N_("one leader"),
    N_("somebody leads"),
    N_("a leader is found"),
)

# Sentences with values in them. The first that fits is taken, so a longer one stands before one that begins like it.
SENTENCES = (
    # Any property
    N_("a run ends, and it has never held"),
    N_("the property depends on an inconclusive result: {why}"),
    N_("the property returned a function ({kind}) instead of its result; call it"),
    N_("the property returned several values ({kind}) instead of one; combine them with all() or any()"),
    N_("the property returned an object that is always true ({kind}); return True or False"),
    N_("the clients' calls weren't recorded; pass history=True to explore"),
    N_("two properties are named {name}; give each its own name"),
    N_("{error} in the property: {what}"),
    N_("the property {name} is undecided"),
    # What happens in a run
    N_("{nodes} crashed: {error} in on_{handler}: {what}"),
    N_("{node}: {error} in on_{handler}: {what}"),
    N_("{error} in on_{handler}: {what}"),
    N_("{handler} did not return and was cut off: is there an endless loop?"),
    N_("answers {request}, and nobody waits for it"),
    N_("stopped after {n} handlers, at {t} s"),
    # The lock of the laboratory's notebook, and naive elections
    N_("{one} and {other} hold it at once"),
    N_("{one} and {other} lead at once"),
    # Raft
    N_(
        "{node} leads in term {term} without the entry {entry} at index {index}, which {other} has committed by term "
        "{by}"
    ),
    N_("{node} leads in term {term} without the entry {entry} at index {index}, which {other} committed by term {by}"),
    N_("{node} leads in term {term}, which {other} has led"),
    N_("{node} and {other} both lead in term {term}"),
    N_("{node} leads, and gives up the entry {entry} at index {index} of its own log"),
    N_("{node} holds entries of the terms {terms} in this order"),
    N_(
        "{node} and {other} both hold an entry of term {term} at index {index}, and their logs differ at index "
        "{first}: {one} and {two}"
    ),
    N_("{node} has applied {n} entries and holds {m}"),
    N_("at index {index} {node} has applied {one}, and {other} {two}"),
    N_("at index {index} {node} applies {one}, and {other} has applied {two}"),
    N_("{node} has committed up to index {index}, which is on the disks of {n} of {all} nodes"),
    N_("{request} has been answered, and it is on the disks of {n} of {all} nodes"),
    N_("{node} has applied {request}, which has been refused"),
    N_("{node} is in term {term}, and tells {other}: {text}"),
    N_("{node} hears {text} from {other}, and stays in term {term}"),
    N_("{node} was in term {old}, and is in term {term}"),
    N_("{node} votes for {other} in term {term}, after voting for {first}"),
    # Paxos
    N_("more than one value is chosen: {values}"),
    N_("{one} and {two} are both chosen"),
    N_("{who} has accepted {value} in ballot {ballot}, which nobody has proposed"),
    N_("{who} says {value}, which nobody has proposed"),
    N_("ballot {ballot} has two values, {one} and {other}"),
    N_("{who} promised {ballot}, and did not report that it had accepted in {lower}"),
    N_("{who} has accepted in {ballot}, and would still accept in {lower}"),
    N_("{who} says that {value} is chosen, and no majority has accepted it in one ballot"),
    N_("slot {slot}: {one} says {this}, {other} says {that}"),
    N_("slot {slot} has two commands in ballot {ballot}"),
    N_("{node} says {command} is chosen in slot {slot}, which {n} servers hold"),
    # Generals, and transactions
    N_("{who} attacks alone"),
    N_("one has committed, one has aborted: {states}"),
    N_("one commits before all are prepared: {states}"),
    # What clients saw: an operation looks like `ann: read x → 1 (operation 2)`.
    N_("one order explains all {n} operations"),
    N_("{operation} fits nowhere: some order explains every answer given before {t} s, but none explains this one too"),
    N_("the search stopped after {steps} steps; the longest order found has {n} operations"),
    N_(
        "no order explains every answer and keeps the order of each client; the longest one found stops before "
        "{operations}"
    ),
    N_("nothing in {n} operations contradicts it"),
    N_("the causes form a circle: {operations}"),
    N_("no single order of the writes suits all clients: {steps}"),
    N_("{read} returns the initial value, although {write} is in its causal past"),
    N_("{read} returns what {source} wrote, although {write}, which replaced it, is in its causal past"),
    N_("{write} must come before {other}, because {read} has both in its causal past and returns the second"),
    N_("{write} causes {other}"),
    N_("{read} returns the initial value, although {write} must come before it for {client}"),
    N_(
        "for {client}, {write} must come after {other}, and yet before it, because {read} comes after both and returns "
        "the older one"
    ),
    # Session guarantees
    N_("one of these is broken, but the history does not tell which ({names}): {why}"),
    N_("what was assumed ({names}) does not hold itself: {why}"),
    N_("assuming {names}: {why}"),
    N_("an execution explains all {n} operations"),
    N_("all {n} operations agree with it, whichever other guarantees hold"),
    N_("{read} would have to see {write}, which its client made later"),
    N_("{read} returns the initial value, but must see {write}"),
    N_("{write} must be older than {other}, because {read} must see both and returns the second"),
    N_("{write} must be older than {other}"),
    # What cannot be judged, and what nobody wrote
    N_("{operation} is neither a read nor a write, and this checker knows only these"),
    N_("{operation} writes the initial value, so a read of that value could have seen either"),
    N_("{one} and {other} write the same value, so nobody can tell which of them a read returned"),
    N_("{read} returns what nobody wrote: {write} had no effect"),
    N_("{read} returns what nobody wrote"),
    # Replicas
    N_("{one} and {other} differ at {place}: {left} against {right}"),
    N_("{one} and {other} differ: {left} against {right}"),
    N_("all {n} replicas are in the same state"),
)

# What stands inside of values, such as operations and ballots.
PHRASES = (
    (r" refused \(operation (?P<n>\d+)\)", N_(" refused (operation {n})")),
    (r" \(operation (?P<n>\d+)\)", N_(" (operation {n})")),
    (r" in ballot (?P<ballot>\([^)]*\)|[\w.]+)", N_(" in ballot {ballot}")),
    (r" according to (?P<who>[\w.]+)", N_(" according to {who}")),
)


def said(text: str) -> str:
    """A sentence of the laboratory, or the name of a property, in the learner's language."""
    return text if language() == "en" else _sentence(text) or text


@cache
def _forms() -> tuple[tuple[re.Pattern[str], str], ...]:
    made = []
    for template in SENTENCES:
        parts = re.split(r"\{(\w+)\}", template)
        names = [f"(?P<{part}>.+?)" if i % 2 else re.escape(part) for i, part in enumerate(parts)]
        made.append((re.compile("".join(names), re.DOTALL), template))
    return tuple(made)


def _sentence(text: str) -> str:
    """The sentence in the language in use; "" for one that is not known."""
    if text in NAMES:
        return _(text)
    for separator in ("; ", ", "):  # a list of sentences, or of names
        told = [_sentence(part) for part in text.split(separator)] if separator in text else [""]
        if all(told):
            return separator.join(told)
    for form, template in _forms():
        if found := form.fullmatch(text):
            return _(template, **{name: _value(value) for name, value in found.groupdict().items()})
    return ""


def _value(text: str) -> str:
    """A value in a sentence: a further sentence, or data with a word of ours here and there."""
    if told := _sentence(text):
        return told
    for form, phrase in PHRASES:
        parts, end = [], 0
        for found in re.finditer(form, text):
            parts += [text[end : found.start()], _(phrase, **found.groupdict())]
            end = found.end()
        text = "".join(parts) + text[end:]
    return text
