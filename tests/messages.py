"""`make messages`: bring the Russian catalogs in line with the strings that the source marks for translation.

Each new string gets an empty entry, in the catalog that already serves its file or folder. Unused entries are deleted,
but if a string was only reworded, its old translation stays as a comment on the new entry. Catalogs are edited as text,
so every other entry keeps its place and its formatting.
"""

from __future__ import annotations

import ast
import difflib
import io
import sys
from collections import Counter
from collections.abc import Iterator
from pathlib import Path, PurePosixPath
from typing import NamedTuple

from babel.messages import Catalog, Message
from babel.messages.extract import extract_from_file
from babel.messages.pofile import PoFileError, escape, read_po

ROOT = Path(__file__).resolve().parents[1]
SOURCES = ("course/faultlab", "autograder", "web")
CATALOGS = "course/faultlab/locale/ru"
# Page templates use `say`. The simulator and the models use `msg`, `nmsg`, and `error_text`.
SINGULAR_FUNCTIONS = ("_", "N_", "say", "msg", "error_text")
PLURAL_FUNCTIONS = ("ngettext", "plural_forms", "nmsg")
RUSSIAN = Catalog(locale="ru")
HEADER = f"""msgid ""
msgstr ""
"Language: ru\\n"
"Content-Type: text/plain; charset=UTF-8\\n"
"Plural-Forms: {RUSSIAN.plural_forms}\\n"
"""

# A string, or a singular and a plural.
MessageId = str | tuple[str, ...]


class Use(NamedTuple):
    """A place where the source marks a string. `file` is relative to the project's root."""

    id: MessageId
    file: PurePosixPath
    line: int


def forms(value: MessageId) -> tuple[str, ...]:
    """Return a message ID or a translation as a tuple, whether or not it has plural forms."""
    return (value,) if isinstance(value, str) else tuple(value)


def uses(root: Path = ROOT) -> Iterator[Use]:
    for folder in SOURCES:
        for pattern, extract in (("*.py", _in_python), ("*.j2", _in_template)):
            for path in sorted((root / folder).rglob(pattern)):
                file = PurePosixPath(path.relative_to(root).as_posix())
                yield from (Use(message, file, line) for line, message in sorted(extract(path), key=lambda u: u[0]))


def _in_python(path: Path) -> Iterator[tuple[int, MessageId]]:
    for node in ast.walk(ast.parse(path.read_bytes(), str(path))):
        if not isinstance(node, ast.Call):
            continue
        name = getattr(node.func, "id", None) or getattr(node.func, "attr", None)
        texts = [argument.value if isinstance(argument, ast.Constant) else None for argument in node.args[:2]]
        is_text = [isinstance(text, str) and text != "" for text in texts]
        if name in SINGULAR_FUNCTIONS and is_text[:1] == [True]:
            yield node.lineno, texts[0]
        elif name in PLURAL_FUNCTIONS and is_text == [True, True]:
            yield node.lineno, tuple(texts)


def _in_template(path: Path) -> Iterator[tuple[int, MessageId]]:
    keywords = dict.fromkeys(SINGULAR_FUNCTIONS) | dict.fromkeys(PLURAL_FUNCTIONS, (1, 2))
    for line, message, _comments, _context in extract_from_file("jinja2", path, keywords):
        if message:
            yield line, message


def entries(root: Path = ROOT) -> Iterator[tuple[Path, Message]]:
    """Yield each entry of the Russian catalogs, with its file."""
    for path in sorted((root / CATALOGS).glob("*.po")):
        try:
            catalog = read_po(io.BytesIO(path.read_bytes()), abort_invalid=True)
        except PoFileError as error:
            raise SyntaxError("invalid catalog entry", (str(path), error.lineno + 1, None, None)) from error
        yield from ((path, message) for message in catalog if message.id)


def is_translated(message: Message) -> bool:
    return all(forms(message.string)) and not message.fuzzy


def update(root: Path = ROOT) -> Iterator[str]:
    """Update the catalogs. Yield a line for each deleted entry, and then one for each entry left to translate."""
    all_uses = list(uses(root))
    existing = list(entries(root))
    used_ids = {use.id for use in all_uses}
    unused = [(path, message) for path, message in existing if message.id not in used_ids]
    # Deleting from the bottom up keeps the other entries' line numbers valid.
    for path, message in reversed(unused):
        _delete(path, message.lineno)
        yield f"{path.relative_to(root)}: deleted {forms(message.id)[0]!r}"

    catalog_of = {message.id: path for path, message in existing}
    old_translations = {forms(message.id)[0]: forms(message.string) for _path, message in unused}
    for use in all_uses:
        if use.id not in catalog_of:
            path = _choose_catalog(use.file, all_uses, catalog_of) or root / CATALOGS / _new_name(use.file)
            text = path.read_text("utf-8") if path.exists() else HEADER
            path.write_text(f"{text.rstrip()}\n\n{_empty_entry(use.id, old_translations)}\n", "utf-8")
            catalog_of[use.id] = path

    for path, message in entries(root):
        if not is_translated(message):
            yield f"{path.relative_to(root)}:{message.lineno}: translate {forms(message.id)[0]!r}"


def _choose_catalog(file: PurePosixPath, all_uses: list[Use], catalog_of: dict[MessageId, Path]) -> Path | None:
    """Return the catalog with most of the strings that only this file uses, or else only its folder."""
    for scope in (file, file.parent):
        inside = {use.id for use in all_uses if use.file.is_relative_to(scope)}
        outside = {use.id for use in all_uses if not use.file.is_relative_to(scope)}
        counts = Counter(sorted(catalog_of[message] for message in inside - outside if message in catalog_of))
        if counts:
            return counts.most_common(1)[0][0]
    return None


def _new_name(file: PurePosixPath) -> str:
    prefix = "panel-" if file.parent.parent.name == "widgets" else ""
    return f"{prefix}{file.parent.name}.po"


def _empty_entry(message: MessageId, old_translations: dict[str, tuple[str, ...]]) -> str:
    singular, *plural = forms(message)
    lines = []
    for similar in difflib.get_close_matches(singular, old_translations, n=1):
        lines += [f"# Previous translation: {escape(text)}" for text in old_translations[similar] if text]
    lines.append(f"msgid {escape(singular)}")
    if plural:
        lines.append(f"msgid_plural {escape(plural[0])}")
        lines += [f'msgstr[{index}] ""' for index in range(RUSSIAN.num_plurals)]
    else:
        lines.append('msgstr ""')
    return "\n".join(lines)


def _delete(path: Path, line_number: int) -> None:
    """Delete the entry whose `msgid` is on this line, along with its comments."""
    lines = path.read_text("utf-8").split("\n")
    start = line_number - 1
    end = line_number
    while end < len(lines) and lines[end].startswith(('"', "msgstr", "msgid_plural")):
        end += 1
    while start and lines[start - 1].startswith("#"):
        start -= 1
    if start and not lines[start - 1]:
        start -= 1
    path.write_text("\n".join(lines[:start] + lines[end:]), "utf-8")


if __name__ == "__main__":
    try:
        print("\n".join(update()) or "Every string is translated.")
    except SyntaxError as error:
        sys.exit(f"{error.filename}:{error.lineno}: {error.msg}")
