"""Managing the class: terms, dropped students, and teams."""

from __future__ import annotations

import click

COMMANDS: list[click.Command] = []
