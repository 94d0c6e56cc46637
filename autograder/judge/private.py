"""Loads an instructor's private checks and seeds, which extend the public checks without being published."""

import importlib.util
import json
import re
from dataclasses import dataclass, field
from pathlib import Path

from faultlab.checks import judging
from faultlab.checks.judging import registry
from faultlab.i18n import N_, _

RANGES = re.compile(r"\s*\d+(-\d+)?(\s*,\s*\d+(-\d+)?)*\s*")  # "7" or "100-119, 205"
RANGE_MAX = 1_000_000
# Handwritten JSON may have comments, trailing commas, and smart quotes. Group 1 matches a string, which is kept as is.
COMMENT = re.compile(r'("(?:[^"\\]|\\.)*")|//[^\n]*|/\*.*?\*/', re.DOTALL)
LAST_COMMA = re.compile(r'("(?:[^"\\]|\\.)*")|,(?=\s*[]}])')
TYPOGRAPHY = str.maketrans("“”«»–\xa0\x1a", '""""-  ')  # also a no-break space, and the Ctrl-Z that ends a DOS file


@dataclass(frozen=True)
class Private:
    seeds: dict[str, list[int]] = field(default_factory=dict)  # extra hidden seeds, by check name or "*" for all
    withheld: frozenset[str] = frozenset()  # the names of loaded checks that mustn't run yet

    @classmethod
    def load(cls, folder: Path | str | None = None, seeds: str = "") -> "Private":
        """Import the checks in `folder`, and combine its `seeds.json` with `seeds`.

        `seeds` is "7", "100-119,205", or the path of a JSON file such as {"<check or *>": [7, 8]}. Raises ValueError if
        anything can't be read."""
        entries = []
        if folder:
            folder = Path(folder)
            if not folder.is_dir():
                text = N_("Can't find the folder of private checks: {path}. Check the path and try again.")
                raise ValueError(_(text, path=folder))
            for path in sorted(folder.glob("*.py")):
                _import_file(path)
            if (folder / "seeds.json").exists():
                entries += _read_seeds(str(folder / "seeds.json"))
        if seeds:
            entries += _read_seeds(seeds)
        by_check: dict[str, list[int]] = {}
        for name, seed_list in entries:
            by_check.setdefault(name, []).extend(seed_list)
        return cls(by_check)

    def seeds_for(self, check: judging.Check) -> list[int]:
        private = [*self.seeds.get("*", []), *self.seeds.get(check.name, [])]
        return list(dict.fromkeys([*range(check.hidden), *private]))

    def checks_for(self, check: judging.Check) -> list[judging.Check]:
        """Return `check`, then the private checks that extend its name, such as "breaker.threshold.burst"."""
        return [check, *(private for private in registry.below(check.name) if private.name not in self.withheld)]


def _import_file(path: Path) -> None:
    spec = importlib.util.spec_from_file_location(f"faultlab_private_{path.stem}", path)
    assert spec and spec.loader  # true of any path that ends in .py
    try:
        spec.loader.exec_module(importlib.util.module_from_spec(spec))
    except Exception as error:
        raise ValueError(f"{path}: {type(error).__name__}: {error}") from error


def _read_seeds(source: str) -> list[tuple[str, list[int]]]:
    try:
        if RANGES.fullmatch(source):
            return [("*", _parse_seeds(source))]
        data = Path(source).read_bytes()
        text = data.decode(json.detect_encoding(data), "replace").translate(TYPOGRAPHY)
        for pattern in (COMMENT, LAST_COMMA):
            # Keep the line breaks, so that errors report the right line.
            text = pattern.sub(lambda match: match[1] or "\n" * match[0].count("\n"), text)
        # Parse objects as pairs, so that a check that's listed twice keeps all of its seeds.
        parsed = json.loads(text, object_pairs_hook=tuple)
        pairs = parsed if isinstance(parsed, tuple) else [("*", parsed)]
        return [(name.strip(), _parse_seeds(value)) for name, value in pairs]
    except (OSError, ValueError, RecursionError) as error:
        message = N_(
            'Can\'t read seeds from {source} ({why}). Use a number, ranges such as "100-119,205", or a JSON file that '
            'maps check names (or "*") to lists of seeds.'
        )
        raise ValueError(_(message, source=source, why=getattr(error, "strerror", error))) from error


def _parse_seeds(value: object) -> list[int]:
    """Return the seeds in a value such as 7, "7", "100-119,205", or a list of these."""
    if isinstance(value, list):
        return [seed for item in value for seed in _parse_seeds(item)]
    if type(value) is int or (isinstance(value, float) and value.is_integer()):
        return [int(value)]
    if not isinstance(value, str):
        raise ValueError(_("{value} isn't an integer", value=json.dumps(value)[:50]))
    if not RANGES.fullmatch(value):
        return [int(value)]
    seeds: list[int] = []
    for part in value.split(","):
        first, _dash, last = part.strip().partition("-")
        start, end = int(first), int(last or first)
        if end < start or end - start >= RANGE_MAX:
            message = N_("the range {range} must be ascending and no longer than {limit}")
            raise ValueError(_(message, range=part.strip(), limit=RANGE_MAX))
        seeds += range(start, end + 1)
    return seeds
