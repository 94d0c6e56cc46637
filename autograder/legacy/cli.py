"""The `command` decorator from earlier releases of `autograder.cli`, which also added the command to `faultlab`."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

import click

from autograder.cli import common, main
from autograder.cli.common import assignment_argument as assignment_argument
from autograder.cli.help_pages import Translated as Translated
from autograder.cli.help_pages import TranslatedCommand as TranslatedCommand


def command(text: str) -> Callable[[Callable[..., Any]], click.Command]:
    """Return a decorator that adds a function to `faultlab` as a command with this help text."""

    def decorate(function: Callable[..., Any]) -> click.Command:
        created = common.command(text)(function)
        main.add_command(created)
        return created

    return decorate
