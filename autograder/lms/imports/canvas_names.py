"""How Canvas renames a file when the learner has uploaded one with the same name before, and how to undo it.

From app/models/attachment.rb (`make_unique_filename`, `handle_duplicates`):

    helpers-1.py ... helpers-7.py    the first seven repeats; older versions keep counting
    helpers-<uuid>.py                any repeat after that
    data-1.tar.gz, Makefile-1        the suffix goes before all extensions (older versions: data.tar-1.gz)
    helpers.py<uuid>                 the last resort, when concurrent uploads keep colliding

Suffixes pile up when a learner downloads a renamed file and uploads it again.
"""

import re

UUID = r"[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}"
# After at least one character: -<uuid> or -<1 or 2 digits> with only extensions after it, or else a final bare <uuid>.
SUFFIX = re.compile(rf"(?<=.)(?:-(?:{UUID}|\d{{1,2}})(?=(?:(?:\.[A-Za-z][A-Za-z\d]*)*\.\w+)?$)|{UUID}$)")
SUFFIXES_MAX = 8


def earlier_names(name: str) -> list[str]:
    """Return the names that this file may have had before, removing one suffix at a time."""
    names: list[str] = []
    while len(names) < SUFFIXES_MAX and (match := SUFFIX.search(name)):
        name = name[: match.start()] + name[match.end() :]
        names.append(name)
    return names
