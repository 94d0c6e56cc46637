"""Translation of user-facing text.

The English text is the message id, so English needs no catalog. The Russian catalogs are `locale/ru/*.po`, one for
each area of the package. Babel reads them as text, so there's no compile step.

    _("Node {name} is down.", name="A")               translate now
    N_("Leader")                                      mark for translation, and call `_` on it later
    ngettext("{n} retry", "{n} retries", 3)           pick the plural form for a count
    plural_forms("{n} retry", "{n} retries")          every form, for a panel that counts in the browser
"""

from __future__ import annotations

import json
import os
from collections.abc import Iterator
from contextlib import contextmanager
from functools import cache
from pathlib import Path
from typing import Any

LANGUAGES = ("en", "ru")
LOCALE_DIR = Path(__file__).parent / "locale"

_current: list[str] = []


def default_language() -> str:
    """`FAULTLAB_LANGUAGE` if set, else Russian where the locale is Russian, else English."""
    wanted = os.environ.get("FAULTLAB_LANGUAGE", "")
    if wanted in LANGUAGES:
        return wanted
    locale = os.environ.get("LC_ALL") or os.environ.get("LC_MESSAGES") or os.environ.get("LANG") or ""
    return "ru" if locale.startswith("ru") else "en"


def use_language(name: str) -> None:
    """Show everything in `name` ("en" or "ru") from now on; ValueError for any other."""
    if name not in LANGUAGES:
        raise ValueError(f"language {name!r}: choose one of {', '.join(LANGUAGES)}")
    _current[:] = [name]


def language() -> str:
    """The language in use: "en" or "ru"."""
    return _current[0] if _current else default_language()


@contextmanager
def speaking(name: str | None) -> Iterator[None]:
    """Everything in `name` for as long as the block lasts; None changes nothing."""
    before = list(_current)
    try:
        if name is not None:
            use_language(name)
        yield
    finally:
        _current[:] = before


@cache
def _entries(name: str) -> dict[Any, Any]:
    """Every translated entry for a language. A plural entry has tuples for both its id and its text."""
    # The site ships the entries as JSON, because a browser takes most of a second to parse the catalogs.
    if (parsed := LOCALE_DIR / f"{name}.json").exists():
        pairs = json.loads(parsed.read_bytes())
        return dict((key, text) if isinstance(key, str) else (tuple(key), tuple(text)) for key, text in pairs)

    from babel.messages.pofile import read_po

    entries: dict[Any, Any] = {}
    for path in sorted((LOCALE_DIR / name).glob("*.po")):
        with path.open("rb") as file:
            entries.update({m.id: m.string for m in read_po(file) if m.id and m.string})
    return entries


@cache
def catalogue(name: str) -> dict[str, str]:
    """The translations for a language by message id, without the plural entries."""
    return {message: text for message, text in _entries(name).items() if isinstance(message, str)}


def _(message: str, **values: object) -> str:
    """`message` in the language in use, with `values` put into its {placeholders}."""
    text = message if language() == "en" else catalogue(language()).get(message, message)
    return text.format(**values) if values else text


def N_(message: str) -> str:
    """Mark `message` for translation without translating it yet."""
    return message


def plural_forms(singular: str, plural: str) -> dict[str, str]:
    """A message's templates in the current language, by CLDR plural category. In a panel, `ctx.say` picks one."""
    forms = _entries("ru").get((singular, plural)) if language() == "ru" else None
    if forms is None:
        return {"one": singular, "other": plural}
    one, few, many = forms
    # gettext has no form for fractions. Russian uses the same ending for them as for 2 to 4.
    return {"one": one, "few": few, "many": many, "other": few}


def ngettext(singular: str, plural: str, count: float, /, **values: object) -> str:
    """The form of a message that agrees with `count`, which fills its {n}. Round `count` first if it's a fraction."""
    from babel import Locale

    forms = plural_forms(singular, plural)
    category = Locale.parse(language() if "few" in forms else "en").plural_form(round(count, 3))
    return forms[category].format(n=number(count, 3), **values)


def number(value: float, digits: int = 0) -> str:
    """`value` as the language writes it, with at most `digits` decimals: 2,430.5 in English, 2 430,5 in Russian."""
    from babel.numbers import format_decimal

    pattern = "#,##0" + ("." + "#" * digits if digits else "")
    return format_decimal(round(value, digits), format=pattern, locale=language())


def percent(share: float, digits: int = 0) -> str:
    """A fraction as a percentage with at most `digits` decimals: 12.5% in English, 12,5% in Russian."""
    return f"{number(100 * share, digits)}%"


FEW_YEARS = {1: "1 year", 2: "2 years", 3: "3 years", 4: "4 years"}  # unused; earlier releases exported it


def years(count: float) -> str:
    """A number of years, such as "7 years" or "1.5 years"."""
    return ngettext("{n} year", "{n} years", round(count, 1))
