"""Attach the glossary's definitions to terms in a chapter's prose. `page/terms.js` shows them.

A page marks each term at most once, and at most two in a paragraph. In the chapter that teaches a term, only a use
after its introduction is marked, because an earlier definition could give away a prediction. Terms that are also
everyday words (`ambiguous` in glossary.yml) are never marked.
"""

import re
from collections import Counter
from dataclasses import dataclass
from functools import cache
from html import escape, unescape

from bs4 import BeautifulSoup

from faultlab.authoring import glossary
from faultlab.authoring.build import GLOSSARY, ROOT
from web.chapters import Chapter

MARKS_PER_PARAGRAPH = 2
# Bold text is where the prose defines a term itself, and italics are titles and labels.
SKIPPED_TAGS = ["a", "code", "pre", "strong", "em", "summary", "table", "h1", "h2", "h3", "h4", "h5", "h6"]
# The endings of nouns and adjectives. The leading "и" is for nouns like "копия", whose stem comes out as "коп".
RUSSIAN_ENDING = "(?:и?(?:[ыи](?:й|е|х|ми?)|[ое](?:й|е|го|му?|в|ю)|ая|яя|ую|юю|[ая](?:ми?|х)|ью|[аяуюыиоеьй]))"
RUSSIAN_WORD = re.compile(f"([а-яё]{{3,}}?){RUSSIAN_ENDING}?", re.IGNORECASE)


@dataclass(frozen=True, eq=False)
class Term:
    name: str
    definition: str
    chapter: str
    ambiguous: bool
    pattern: re.Pattern[str]
    # Every form starts with one of these. Looking for them first is much faster than running every pattern.
    prefixes: tuple[str, ...]


def stem(word: str) -> str:
    """Return a Russian word without its ending. Other words are unchanged."""
    match = RUSSIAN_WORD.fullmatch(word)
    return match[1] if match else word


def inflection_pattern(name: str, language: str) -> str:
    """Return a regular expression for a term's inflections: the English plural, or any Russian case ending."""

    def inflected(word: str) -> str:
        if RUSSIAN_WORD.fullmatch(word):
            return f"{stem(word)}{RUSSIAN_ENDING}?"
        return r"\s+" if word == " " else re.escape(word)

    pattern = "".join(map(inflected, re.split(r"([ -])", name)))
    if language == "en":
        pattern += "(?:e?s)?"
    return f"(?-i:{pattern})" if name.isupper() else pattern  # abbreviations are case-sensitive


@cache
def load_terms(language: str) -> list[Term]:
    """Return the glossary, longest term first, so that "election timeout" wins over "timeout"."""
    terms = []
    for entry in glossary.load(ROOT / GLOSSARY):
        names = [name for name in (entry[language], entry.get("abbreviation")) if name]
        alternatives = "|".join(inflection_pattern(name, language) for name in names)
        term = Term(
            name=names[0],
            definition=entry["means"][language],
            chapter=entry["chapter"],
            ambiguous=language in entry.get("ambiguous", ()),
            pattern=re.compile(rf"(?<![\w-])(?:{alternatives})(?![\w-])", re.IGNORECASE),
            prefixes=tuple(stem(re.split("[ -]", name)[0]).lower() for name in names),
        )
        terms.append(term)
    return sorted(terms, key=lambda term: -len(term.name))


class Marker:
    def __init__(self, chapter: Chapter) -> None:
        is_reference = chapter.name in ("index", "glossary", "reading-list", "grading", "troubleshooting")
        self._terms = [] if is_reference else load_terms(chapter.language)
        self._marked: list[Term] = []
        prose = [cell.source if cell.kind == "markdown" else "" for cell in chapter.cells]
        taught_here = [term for term in self._terms if term.chapter == chapter.name]
        self._introduced_at = {term: introducing_cell(term, prose) for term in taught_here}

    def mark(self, html: str, cell: int) -> str:
        """Wrap the terms in the HTML of cell number `cell`, and remember them for `definitions`."""
        soup = BeautifulSoup(html, "html.parser")
        lowercase = html.lower()
        candidates = [term for term in self._terms if any(prefix in lowercase for prefix in term.prefixes)]
        present = [term for term in candidates if term.pattern.search(html)]
        defined_here = " | ".join(bold.get_text() for bold in soup.select("strong"))
        introduced = [term for term in present if term not in self._introduced_at or self._introduced_at[term] < cell]
        eligible = {term for term in introduced if not term.ambiguous and not term.pattern.search(defined_here)}
        marks_per_paragraph: Counter[int] = Counter()
        for node in soup.find_all(string=True):
            paragraph = node.find_parent(["p", "li"])
            if paragraph is None or node.find_parent(SKIPPED_TAGS):
                continue
            text = str(node)
            fragments = []
            copied_to = 0
            for start, stop, term in find_occurrences(text, present):
                has_room = marks_per_paragraph[id(paragraph)] < MARKS_PER_PARAGRAPH
                if has_room and term in eligible and term not in self._marked:
                    marks_per_paragraph[id(paragraph)] += 1
                    attributes = {"class": "term", "aria-describedby": f"term-{len(self._marked)}"}
                    span = soup.new_tag("span", attrs=attributes, string=text[start:stop])
                    fragments += [text[copied_to:start], span]
                    self._marked.append(term)
                    copied_to = stop
            if fragments:
                node.replace_with(*fragments, text[copied_to:])
        return str(soup)

    def definitions(self) -> str:
        return "".join(
            f'<div class="definition" id="term-{number}" role="tooltip" hidden>'
            f"<b>{escape(term.name)}</b> {escape(term.definition)}</div>"
            for number, term in enumerate(self._marked)
        )


def entry_anchor(term: str) -> str:
    return re.sub(r"\W+", "-", term)


def as_entries(html: str) -> str:
    """Make each term on the glossary page a heading, so that a search result can link to it."""

    def entry(match: re.Match[str]) -> str:
        anchor = entry_anchor(unescape(match[1]))
        # Pagefind adds its own period after a heading.
        definition = re.sub(r"^\.", "<span data-pagefind-ignore>.</span>", match[2])
        return f'<div class="entry"><h3 id="{anchor}">{match[1]}</h3>{definition}</div>'

    return re.sub(r"<p><strong>(.*?)</strong>(.*?→.*?)</p>", entry, html)


def introducing_cell(term: Term, prose: list[str]) -> int:
    """Return the first cell that has the term in bold, or else the first after the opening cell that mentions it."""
    bold = (number for number, text in enumerate(prose) if any(map(term.pattern.search, text.split("**")[1::2])))
    mentions = (number for number, text in enumerate(prose) if number and term.pattern.search(text))
    return next(bold, next(mentions, len(prose)))


def find_occurrences(text: str, candidates: list[Term]) -> list[tuple[int, int, Term]]:
    """Return (start, stop, term) for each occurrence in `text`, in order. The earlier candidate wins an overlap."""
    spans: list[tuple[int, int, Term]] = []
    for term in candidates:
        for match in term.pattern.finditer(text):
            if all(match.end() <= start or stop <= match.start() for start, stop, _term in spans):
                spans.append((*match.span(), term))
    return sorted(spans, key=lambda span: span[0])
