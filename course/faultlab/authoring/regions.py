"""Checks the regions that nbgrader removes from a cell: solutions, hidden tests, and mark schemes.

nbgrader ignores an unrecognized marker and an END without a BEGIN, so either one releases the region.
"""

import re
from collections.abc import Container, Iterator, Mapping
from typing import Any, NamedTuple

from faultlab.authoring import near_misses
from faultlab.authoring.near_misses import HIDDEN_TESTS, MARK_SCHEME, SOLUTION
from faultlab.i18n import N_, _

Problem = tuple[int, str]  # a line's index in its cell, and what's wrong with it
# The section of nbgrader's configuration for each region, and the name that its settings use.
SETTINGS = {
    SOLUTION: ("ClearSolutions", "solution"),
    HIDDEN_TESTS: ("ClearHiddenTests", "test"),
    MARK_SCHEME: ("ClearMarkScheme", "mark_scheme"),
}
WRONG_CELL = {
    SOLUTION: N_('{marker} works only in an answer cell. Set "solution": true in this cell\'s nbgrader metadata.'),
    HIDDEN_TESTS: N_(
        '{marker} works only in a test cell, which has "grade": true and isn\'t an answer. Move it there.'
    ),
    MARK_SCHEME: N_('{marker} works only in a task cell. Set "task": true in this cell\'s nbgrader metadata.'),
}
MISTYPED = N_(
    "This line looks like a mistyped marker, so students could see the answers. Write {marker}, or reword it."
)
LEFTOVER = N_("Students would get {marker} and the lines after it. Remove them, or don't release this file.")
# Otter-Grader's markers have no END. In lowercase, most of them are ordinary comments.
OTTER_MARKER = re.compile(r"# ?(?:SOLUTION|HIDDEN(?: TESTS?)?|(?i:solution no prompt))[ #]*$")
HIDDEN_COMMENT = re.compile(r"#+ ?hidden(?: tests?)?[ #]*$", re.IGNORECASE)
MARKER_WORDS_MAX = 5
PLACEHOLDERS = ("", "...", "pass", "raise NotImplementedError", "raise NotImplementedError()", "YOUR ANSWER HERE")


class Region(NamedTuple):
    name: str
    begin: str
    end: str
    needs_metadata: bool  # nbgrader's `enforce_metadata`: the region is allowed only in its own kind of cell


def configured(config: Mapping[str, Any]) -> dict[str, Region]:
    regions = {}
    for name, (section, word) in SETTINGS.items():
        settings = config.get(section, {})
        begin = settings.get(f"begin_{word}_delimeter", f"BEGIN {name}")  # nbgrader's spelling
        end = settings.get(f"end_{word}_delimeter", f"END {name}")
        regions[name] = Region(name, begin, end, settings.get("enforce_metadata", True))
    return regions


def problems(lines: list[str], metadata: Mapping[str, Any], regions: dict[str, Region]) -> Iterator[Problem]:
    # nbgrader replaces the whole text of an answer cell that has no solution region.
    is_replaced = metadata.get("solution") and not any(regions[SOLUTION].begin in line for line in lines)
    is_allowed = {
        SOLUTION: metadata.get("solution"),
        HIDDEN_TESTS: metadata.get("grade") and not metadata.get("solution"),
        MARK_SCHEME: metadata.get("task") or is_replaced,
    }
    visible = dict(enumerate(lines))
    unbalanced: list[Problem] = []
    for region in regions.values():
        begins = [row for row, line in visible.items() if region.begin in line]
        if begins and region.needs_metadata and not is_allowed[region.name]:
            yield begins[0], _(WRONG_CELL[region.name], marker=region.begin)
        unbalanced += _hide_region(visible, region)
    # A typo in one marker also leaves the other unmatched, but the typo is the line to fix.
    typos = list(_typos(visible, regions, has_unmatched=bool(unbalanced), checks_pairs=not is_replaced))
    yield from typos or unbalanced
    if not is_replaced:
        is_test = bool(is_allowed[HIDDEN_TESTS])
        for row in _otter_rows(lines, visible, lacks_hidden_tests=is_test and len(visible) == len(lines)):
            yield row, _(MISTYPED, marker=regions[HIDDEN_TESTS if is_test else SOLUTION].begin)


def _otter_rows(lines: list[str], visible: Container[int], lacks_hidden_tests: bool) -> Iterator[int]:
    """Yield the rows with one of Otter's markers, if students would see the next line of code and it isn't a stub."""
    marker_row = None
    for row, line in enumerate(lines):
        text = " ".join(line.split())
        if row in visible and (OTTER_MARKER.search(text) or (lacks_hidden_tests and HIDDEN_COMMENT.match(text))):
            marker_row = row
        if marker_row is not None and text and not text.startswith("#"):
            if row in visible and text not in PLACEHOLDERS:
                yield marker_row
            marker_row = None


def in_module(lines: list[str], regions: dict[str, Region]) -> Iterator[Problem]:
    """Yield the markers in a supporting file."""
    yield from leftovers(lines, regions)
    for row in _otter_rows(lines, range(len(lines)), lacks_hidden_tests=False):
        yield row, _(LEFTOVER, marker="# " + lines[row].rstrip("# \r").rpartition("#")[2].strip())


def leftovers(lines: list[str], regions: dict[str, Region]) -> Iterator[Problem]:
    """Yield the markers in a file that students get as it is."""
    for row, line in enumerate(lines):
        # Every release runs this, so skip the lines that have too many words to be just a marker.
        miss = near_misses.find(line) if 0 < len(line.split()) <= MARKER_WORDS_MAX else None
        for region in regions.values():
            if region.begin in line or miss == near_misses.NearMiss(region.name, is_begin=True, is_certain=True):
                yield row, _(LEFTOVER, marker=region.begin)


def _hide_region(visible: dict[int, str], region: Region) -> list[Problem]:
    """Remove a region's lines as nbgrader would, and return its unmatched markers. An unclosed region stays."""
    unclosed = _("{begin} has no matching {end} in its cell.", begin=region.begin, end=region.end)
    unopened = _("{end} has no {begin} above it in its cell.", begin=region.begin, end=region.end)
    errors = []
    inside: list[int] = []  # the rows of the open region, starting with its BEGIN
    for row, line in list(visible.items()):
        if region.begin in line:
            if inside:
                errors.append((inside[0], unclosed))
            inside = [row]
            del visible[row]
        elif region.end in line:
            if not inside:
                errors.append((row, unopened))
            for hidden in (*inside[1:], row):
                del visible[hidden]
            inside = []
        elif inside:
            inside.append(row)
    if inside:
        errors.append((inside[0], unclosed))
    return errors


def _typos(
    visible: dict[int, str], regions: dict[str, Region], has_unmatched: bool, checks_pairs: bool
) -> Iterator[Problem]:
    """Yield the lines that were meant as markers.

    An uncertain one counts if the cell `has_unmatched` markers or, with `checks_pairs`, if two enclose real content."""
    open_rows: dict[str, int] = {}
    last_content_row = -1
    for row, line in visible.items():
        miss = near_misses.find(line) or _custom_marker(line, regions)
        if miss is None:
            if line.strip() not in PLACEHOLDERS and not line.lstrip().startswith(("#", "<!--")):
                last_content_row = row
            continue
        region = regions[miss.region]
        if miss.is_certain or has_unmatched:
            yield row, _(MISTYPED, marker=region.begin if miss.is_begin else region.end)
        elif miss.is_begin:
            open_rows.setdefault(region.name, row)
        elif checks_pairs and (begin_row := open_rows.pop(region.name, row)) < last_content_row:
            yield begin_row, _(MISTYPED, marker=region.begin)


def _custom_marker(line: str, regions: dict[str, Region]) -> near_misses.NearMiss | None:
    """Match a marker that the course has configured, whatever its case and spacing."""
    for region in regions.values():
        for marker in (region.begin, region.end):
            if marker.endswith(region.name) or not line.lstrip().startswith(("#", "<!--")):
                continue  # a standard marker, which `near_misses` handles, or not a comment
            words = near_misses.words_in(marker)
            if len(words) > 1 and "".join(words) == "".join(near_misses.words_in(line)):
                return near_misses.NearMiss(region.name, is_begin=marker == region.begin, is_certain=True)
    return None
