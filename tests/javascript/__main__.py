"""The JavaScript steps of `make setup`, `make lock`, `make lint`, `make format`, and `make panel`."""

from __future__ import annotations

import argparse
import sys

from tests.javascript import linters, packages
from web.tools import SiteError


def run(command: str) -> list[str]:
    """Run a command, and return any problems it finds."""
    match command:
        case "install":
            packages.install()
        case "lock":
            packages.lock()
        case "check":
            return linters.check()
        case "oxlint":
            return linters.lint_errors(linters.all_files())
        case "format":
            return linters.reformat()
    return []


def main() -> int:
    parser = argparse.ArgumentParser(prog="python -m tests.javascript", description=__doc__)
    parser.add_argument("command", choices=["install", "lock", "check", "oxlint", "format"])
    try:
        problems = run(parser.parse_args().command)
    except (SiteError, OSError) as error:
        sys.exit(str(error))
    for problem in problems:
        print(problem)
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main())
