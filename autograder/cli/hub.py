"""Setting up a JupyterHub."""

from __future__ import annotations

import click

COMMANDS: list[click.Command] = []
