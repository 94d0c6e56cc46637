"""The site builder's command line: `python -m web`."""

import argparse
import sys
from pathlib import Path

from faultlab.authoring.build import LANGUAGES, ROOT
from web import lite, outline, pages, python, reference, search, versioning
from web.chapters import ChapterError
from web.tools import SiteError


def main(arguments: list[str] | None = None) -> int:
    parser = argparse.ArgumentParser(prog="python -m web", description="Build the course as a static site.")
    parser.add_argument("--into", type=Path, default=ROOT / "build" / "site", metavar="FOLDER")
    chapters = outline.names()
    parser.add_argument("--only", nargs="+", choices=chapters, metavar="CHAPTER", help="build only these chapters")
    parser.add_argument("--pages", action="store_true", help="skip the notebooks and Python, for a quick preview")
    parser.add_argument("--reference", action="store_true", help="build the API reference, which --only leaves out")
    options = parser.parse_args(arguments)
    selected = [(name, language) for name in options.only or chapters for language in LANGUAGES]
    versioning.remove_version(options.into)
    try:
        pages.write(selected, options.into)
        search.build(options.into)
        if options.reference or not options.only:
            reference.build(options.into / "reference")
        if not options.pages:
            python.build(options.into)
            lite.build(options.into)
    except (ChapterError, SiteError) as error:
        print(error, file=sys.stderr)
        return 1
    versioning.add_version(options.into)
    print(f"{options.into}: {len(selected)} pages")
    return 0


if __name__ == "__main__":
    sys.exit(main())
