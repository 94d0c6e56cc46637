"""Translation of user-facing text.

The English text is the message id, so English needs no catalog. The Russian catalogs are `locale/ru/*.po`, one for
each area of the package. Babel reads them as text, so there's no compile step.

    _("Node {name} is down.", name="A")               translate now
    N_("Leader")                                      mark for translation, and call `_` on it later
    ngettext("{n} retry", "{n} retries", 3)           pick the plural form for a count
    plural_forms("{n} retry", "{n} retries")          every form, for a panel that counts in the browser
"""

import json
import os
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from functools import cache, lru_cache
from pathlib import Path
from typing import Any, ParamSpec, TypeVar

LANGUAGES = ("en", "ru")
LOCALE_DIR = Path(__file__).parent / "locale"

_Arguments = ParamSpec("_Arguments")
_Result = TypeVar("_Result")


class _Override:
    """The language of a `speaking` block. A task that the block started may outlive it, and keeps that language."""

    def __init__(self, name: str | None) -> None:
        self.name = name
        self.ended = False


# The process's language as a list of one, or empty until it's chosen. It isn't a context variable, because a kernel
# may run each cell and each widget callback in a different task or thread.
_current: list[str] = []
_override: ContextVar[_Override | None] = ContextVar("language override", default=None)


def default_language() -> str:
    """Return `FAULTLAB_LANGUAGE` if it's valid. Otherwise, return "ru" in a Russian locale and "en" in any other."""
    configured = os.environ.get("FAULTLAB_LANGUAGE", "")
    if configured in LANGUAGES:
        return configured
    locale = os.environ.get("LC_ALL") or os.environ.get("LC_MESSAGES") or os.environ.get("LANG") or ""
    return "ru" if locale.startswith("ru") else "en"


def use_language(name: str) -> None:
    """Set the language for every thread. Raises ValueError unless `name` is "en" or "ru".

    Inside a `speaking` block, this changes only that block's language."""
    if name not in LANGUAGES:
        raise ValueError(f"language {name!r}: choose one of {', '.join(LANGUAGES)}")
    override = _override.get()
    if override is not None and not override.ended:
        override.name = name
    else:
        _override.set(None)
        _current[:] = [name]


def language() -> str:
    """Return the current language: "en" or "ru"."""
    override = _override.get()
    if override is not None and override.name is not None:
        return override.name
    return _current[0] if _current else default_language()


@contextmanager
def speaking(name: str | None) -> Iterator[None]:
    """Use the language `name` inside the block, without affecting other threads or tasks. None changes nothing.

    asyncio tasks started in the block inherit its language. To pass it to a thread, use `contextvars.copy_context`."""
    outer = _override.get()
    override = _Override(outer.name if outer else None)
    _override.set(override)
    try:
        if name is not None:
            use_language(name)
        yield
    finally:
        override.ended = True
        # `reset` would raise if the block ended in another context, as a generator's can.
        _override.set(outer)


def _in_this_language(function: Callable[_Arguments, _Result]) -> Callable[_Arguments, _Result]:
    """Wrap a function for a worker thread, which wouldn't otherwise inherit the caller's `speaking` block."""
    override = _override.get()

    def call(*args: _Arguments.args, **kwargs: _Arguments.kwargs) -> _Result:
        token = _override.set(override)
        try:
            return function(*args, **kwargs)
        finally:
            _override.reset(token)

    return call


@cache
def _entries(name: str) -> dict[Any, Any]:
    """Return every translated entry for a language. A plural entry has tuples for both its ID and its text."""
    # The site ships the entries as JSON, because a browser takes most of a second to parse the catalogs.
    if (json_path := LOCALE_DIR / f"{name}.json").exists():
        pairs = json.loads(json_path.read_bytes())
        return dict((key, text) if isinstance(key, str) else (tuple(key), tuple(text)) for key, text in pairs)

    from babel.messages.pofile import read_po

    entries: dict[Any, Any] = {}
    for path in sorted((LOCALE_DIR / name).glob("*.po")):
        with path.open("rb") as file:
            entries |= {message.id: message.string for message in read_po(file) if message.id and message.string}
    return entries


@cache
def catalogue(name: str) -> dict[str, str]:
    """Return a language's translations by message ID, without the plural entries."""
    return {message: text for message, text in _entries(name).items() if isinstance(message, str)}


def _(message: str, **values: object) -> str:
    """Translate `message` into the current language, and fill its {placeholders} with `values`."""
    text = message if language() == "en" else catalogue(language()).get(message, message)
    return text.format(**values) if values else text


def N_(message: str) -> str:
    return message


def plural_forms(singular: str, plural: str) -> dict[str, str]:
    """Return a message's translated templates by CLDR plural category. In a panel, `ctx.say` picks one."""
    forms = _entries("ru").get((singular, plural)) if language() == "ru" else None
    if forms is None:
        return {"one": singular, "other": plural}
    one, few, many = forms
    # gettext has no form for fractions. Russian uses the same ending for them as for 2 to 4.
    return {"one": one, "few": few, "many": many, "other": few}


def ngettext(singular: str, plural: str, count: float, /, **values: object) -> str:
    """Translate a message in the plural form for `count`, which fills its {n}, rounded to three decimals."""
    from babel import Locale

    forms = plural_forms(singular, plural)
    # An untranslated message has only the English forms.
    locale = Locale.parse(language() if "few" in forms else "en")
    category = locale.plural_form(round(count, 3))
    return forms[category].format(n=number(count, 3), **values)


def number(value: float, digits: int = 0) -> str:
    """Format a number with at most `digits` decimals: 2,430.5 in English, 2 430,5 in Russian."""
    return _format_decimal(str(round(value, digits)), digits, language())


@lru_cache(maxsize=4096)  # a panel formats the same hundreds of numbers on every redraw
def _format_decimal(decimal: str, digits: int, locale: str) -> str:
    from babel.numbers import format_decimal

    pattern = "#,##0" + ("." + "#" * digits if digits else "")
    return format_decimal(decimal, format=pattern, locale=locale)


def percent(share: float, digits: int = 0) -> str:
    """Format a fraction as a percentage with at most `digits` decimals: 12.5% in English, 12,5% in Russian."""
    return f"{number(100 * share, digits)}%"


def years(count: float) -> str:
    return ngettext("{n} year", "{n} years", round(count, 1))
