"""A schedule is a list of lines. Each line calls a `@step` method with literal arguments, and parsing never runs it."""

import ast
import inspect
from collections.abc import Callable, Iterator, Mapping, Sequence
from functools import cache, lru_cache
from typing import Any, NamedTuple, TypeVar

from faultlab.i18n import N_, _

Lines = Sequence[str]
Method = TypeVar("Method", bound=Callable[..., None])
NUMBER_MAX = 10**9
LINE_CHARS_MAX = 2_000
NODE_PARAMETERS = ("node", "nodes", "sources", "targets")
PLAIN_KEYS = ("x", "y", "z")
# What shrinking tries in place of a number, by the parameter's annotation. The durations are just above round ones,
# where timers tend to fire.
SMALLER = {"int": (0, 1, 2, 3, 4, 10, 30), "float": (0.015, 0.11, 0.51, 1.1, 2.1, 4.1, 12.0, 70.0, 700.0)}


class Step(NamedTuple):
    name: str
    args: tuple[Any, ...]
    keywords: Mapping[str, Any]


class InvalidStep(ValueError):
    """A line can't run. The message says why."""


def step(method: Method) -> Method:
    """Let a schedule call this method. Arguments annotated as `int`, `float`, or `str` are validated."""
    vars(method)["is_step"] = True
    return method


def line(name: str, *args: object, **keywords: object) -> str:
    arguments = [*map(repr, args), *(f"{key}={value!r}" for key, value in keywords.items())]
    return f"{name}({', '.join(arguments)})"


def split(text: str) -> list[str]:
    stripped = (one.strip() for one in text.splitlines())
    return [one for one in stripped if one and not one.startswith("#")]


@cache
def signatures(owner: type) -> dict[str, inspect.Signature]:
    """Return the signature of each of a class's steps, without `self`."""
    found = {}
    for name, member in inspect.getmembers(owner):
        if getattr(member, "is_step", False):
            signature = inspect.signature(member)
            found[name] = signature.replace(parameters=list(signature.parameters.values())[1:])
    return found


@lru_cache(maxsize=10_000)
def parse(owner: type, text: str) -> Step:
    """Raises InvalidStep unless `text` is a valid call of one of `owner`'s steps."""
    try:
        parsed = _parse_call(text)
        signature = signatures(owner)[parsed.name]
        arguments = signature.bind(*parsed.args, **parsed.keywords).arguments
        for name, value in arguments.items():
            _validate(_type_name(signature.parameters[name]), value)
    except SyntaxError, ValueError, TypeError, KeyError, RecursionError, MemoryError:
        forms = [f"{name}({', '.join(known.parameters)})" for name, known in signatures(owner).items()]
        message = N_("Can't run the line {line}. Use one of these forms: {forms}")
        raise InvalidStep(_(message, line=text[:80], forms="; ".join(forms))) from None
    return parsed


def simpler(owner: type, text: str, nodes: Sequence[str]) -> Iterator[str]:
    """Yield versions of a line that lack a keyword argument, have a smaller number, or name just one of `nodes`."""
    name, args, keywords = parse(owner, text)
    parameters = signatures(owner)[name].parameters
    for dropped in keywords:
        if parameters[dropped].default is not inspect.Parameter.empty:
            yield line(name, *args, **{key: value for key, value in keywords.items() if key != dropped})
    for position, (parameter, value) in enumerate(zip(parameters.values(), args, strict=False)):
        replacements: Sequence[object] = [one for one in SMALLER.get(_type_name(parameter), ()) if one < value]
        if parameter.name in NODE_PARAMETERS and value not in nodes:
            replacements = nodes
        for replacement in replacements:
            yield line(name, *args[:position], replacement, *args[position + 1 :], **keywords)


def with_plainer_key(owner: type, schedule: Lines) -> Iterator[Lines]:
    """Yield versions of a schedule in which one odd `key` argument has a plain, unused name throughout."""
    steps = [parse(owner, text) for text in schedule]
    arguments = [dict(zip(signatures(owner)[one.name].parameters, one.args, strict=False)) for one in steps]
    keys = dict.fromkeys(named["key"] for named in arguments if type(named.get("key")) is str)
    unused = [key for key in PLAIN_KEYS if key not in keys]
    for key in keys:
        if key in PLAIN_KEYS or not unused:
            continue
        renamed = list(schedule)
        for position, (one, named) in enumerate(zip(steps, arguments, strict=True)):
            if named.get("key") == key:
                values = (named | {"key": unused[0]}).values()
                renamed[position] = line(one.name, *values, **one.keywords)
        yield renamed


def _parse_call(text: str) -> Step:
    if len(text) > LINE_CHARS_MAX:
        raise ValueError("too long")
    call = ast.parse(text, mode="eval").body
    if not isinstance(call, ast.Call) or not isinstance(call.func, ast.Name):
        raise ValueError("not a call")
    keywords = {str(keyword.arg): ast.literal_eval(keyword.value) for keyword in call.keywords}
    return Step(call.func.id, tuple(map(ast.literal_eval, call.args)), keywords)


def _type_name(parameter: inspect.Parameter) -> str:
    return str(getattr(parameter.annotation, "__name__", parameter.annotation))


def _validate(type_name: str, value: Any) -> None:
    if type_name == "str" and type(value) is not str:
        raise TypeError("not a string")
    if type_name in ("int", "float"):
        if type(value) is not int and type(value).__name__ != type_name:
            raise TypeError("not a number")
        if not 0 <= value <= NUMBER_MAX:
            raise ValueError("out of range")
