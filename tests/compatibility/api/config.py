"""Settings for `nbgrader_config.py`, such as `JudgeExecute.cell_s`, in sections such as `[config autograder.job]`."""

from __future__ import annotations

from collections.abc import Iterator
from importlib import import_module

from traitlets.config import Configurable

from .modules import is_ours, public_modules


def entries() -> Iterator[tuple[str, str]]:
    for module, _path in public_modules():
        for name, cls in vars(module).items():
            if isinstance(cls, type) and issubclass(cls, Configurable) and cls.__module__ == module.__name__:
                traits = sorted(cls.class_traits(config=True).items())
                yield from ((module.__name__, f"{name}.{key}") for key, trait in traits if is_ours(trait.this_class))


def problem(module: str, setting: str) -> str | None:
    section, _, trait = setting.partition(".")
    cls = getattr(import_module(module), section, Configurable)
    # traitlets looks settings up by class name, so an alias for a renamed class isn't enough.
    return None if section in cls.section_names() and trait in cls.class_traits(config=True) else "missing"
