"""The text of errors and warnings that a learner's mistake can cause.

Python prints these itself, so unlike a finding, they have to be translated when they're raised.
"""

from collections.abc import Callable

from faultlab.sim.messages import Message, msg

# The simulator doesn't import any catalog. `faultlab.wording` replaces this, except in the grader's sandbox.
translate: Callable[[str], str] = str


def translated(text: str) -> str:
    """Call the hook that's installed now. Importing `translate` by name could bind an earlier one."""
    return translate(text)


def error_text(template: str, /, **values: object) -> Message:
    """Like `msg`, but translated. The result keeps its template, so a trace can still record it in English."""
    message = msg(template, **values)
    return Message(translate(message), template, values=message.values)


def in_english(text: str) -> str:
    """The inverse of `error_text`. Any other text is returned unchanged."""
    if isinstance(text, Message) and text.template and not text.plural:
        return msg(text.template, **text.values)
    return text


def truncate(text: str, chars_max: int, ellipsis: str = "…") -> str:
    """Shorten `text` to at most `chars_max` characters, including the ellipsis."""
    return text if len(text) <= chars_max else text[: chars_max - len(ellipsis)] + ellipsis
