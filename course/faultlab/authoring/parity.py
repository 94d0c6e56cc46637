"""Checks that each English cell and its Russian translation have the same structure.

We can't compare meaning, so we compare what's countable (`FEATURES`): heading levels, figures, link targets, inline
code, the number of list items and table rows, and numbers. Links and code may be reordered, but numbers may not.
"""

import re
from collections import Counter
from collections.abc import Callable

from faultlab.authoring.markdown import Source, language_of

FENCE = re.compile(r"^(```+|~~~+).*?^\1", re.DOTALL | re.MULTILINE)
INLINE_CODE = re.compile(r"(`+)(.+?)\1", re.DOTALL)
HEADING = re.compile(r"^(#{1,6}) ", re.MULTILINE)
FIGURE = re.compile(r"!\[[^\]]*\]\(([^)\s]+)[^)]*\)|<img[^>]*?src=[\"']([^\"']+)")
LINK = re.compile(r"(?<!!)\[[^\]]*\]\(([^)\s]+)[^)]*\)|<(https?://[^>]+)>|href=[\"']([^\"']+)")
ITEM = re.compile(r"^\s*(?:[-*+]|\d+[.)]) ", re.MULTILINE)
ROW = re.compile(r"^\s*\|.*\|\s*$", re.MULTILINE)
# S3 and p99 are names, not numbers. 3.2 counts as one number, whether it's a chapter or a decimal.
NUMBER = re.compile(r"(?<![\w.])\d+(?:\.\d+)*")

# The thousands separator is a comma in English, and a no-break, narrow, or thin space in Russian.
THOUSANDS = {
    "en": re.compile(r"(?<=\d),(?=\d{3}(?!\d))"),
    "ru": re.compile("(?<=\\d)[\u00a0\u202f\u2009](?=\\d{3}(?!\\d))"),
}
DECIMAL_COMMA = re.compile(r"(?<=\d)(?:,|\{,\})(?=\d)")
# The parts of a URL that may differ in a translation: the language code and the fragment.
OWN_LANGUAGE = re.compile(r"\.ru(?=\.md)|(?<=[/.])(?:en|ru)(?=[/.])|^(?:en|ru)(?=[/.])|(?<=//)(?:en|ru)(?=\.)|#.*$")


def differences(source: Source) -> list[str]:
    problems = []
    cells = enumerate(source.notebook.cells)
    for index, cell in cells:
        if language_of(cell):
            _index, translation = next(cells)  # `lint` guarantees that it comes next
            texts = {language_of(cell): cell.source, language_of(translation): translation.source}
            problems += [str(source.error(index, problem)) for problem in compare(texts["en"], texts["ru"])]
    return problems


def compare(en: str, ru: str) -> list[str]:
    """Return a message for each feature that differs, such as "numbers differ: en 0.5, ru 5"."""
    problems = []
    for name, extract in FEATURES.items():
        english, russian = extract(en, "en"), extract(ru, "ru")
        if english != russian:
            problems.append(f"{name} differ: en {_listed(english)}, ru {_listed(russian)}")
    return problems


def _listed(values: list[str] | Counter[str]) -> str:
    return ", ".join(sorted(values.elements()) if isinstance(values, Counter) else values) or "none"


def without_code(text: str) -> str:
    return INLINE_CODE.sub(" ", FENCE.sub(" ", text))


def headings(text: str, _language: str) -> list[str]:
    return HEADING.findall(FENCE.sub("", text))


def figures(text: str, _language: str) -> list[str]:
    return [OWN_LANGUAGE.sub("", "".join(match)) for match in FIGURE.findall(FENCE.sub("", text))]


def links(text: str, _language: str) -> Counter[str]:
    return Counter(OWN_LANGUAGE.sub("", "".join(match)) for match in LINK.findall(without_code(text)))


def code(text: str, _language: str) -> Counter[str]:
    return Counter(content for _backticks, content in INLINE_CODE.findall(FENCE.sub("", text)))


def items(text: str, _language: str) -> list[str]:
    """Return the number of list items and the number of table rows."""
    prose = FENCE.sub("", text)
    return [str(len(ITEM.findall(prose))), str(len(ROW.findall(prose)))]


def numbers(text: str, language: str) -> list[str]:
    """Return the numbers in reading order, in English notation: 0,5 becomes 0.5, and 1 000 becomes 1000."""
    prose = LINK.sub(lambda match: match.group().partition("](")[0], FIGURE.sub(" ", without_code(text)))  # drops URLs
    prose = THOUSANDS[language].sub("", prose)
    if language == "ru":
        prose = DECIMAL_COMMA.sub(".", prose)
    return NUMBER.findall(prose)


FEATURES: dict[str, Callable[[str, str], list[str] | Counter[str]]] = {
    "heading levels": headings,
    "figures": figures,
    "links": links,
    "pieces of code": code,
    "counts of list items and table rows": items,
    "numbers": numbers,
}
