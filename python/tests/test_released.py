"""Each name and parameter in api/python.txt still exists."""

from __future__ import annotations

import dis
import inspect
import pathlib
from collections.abc import Iterator

import tundish


def names(path: str, value: object) -> Iterator[str]:
    """Yield a public name, its members and its parameters; a positional one has its position."""
    yield path
    if inspect.isfunction(value):
        for position, p in enumerate(inspect.signature(value).parameters.values()):
            if p.name != "self":
                yield f"{path}({p.name})" if p.kind is p.KEYWORD_ONLY else f"{path}({position}: {p.name})"
    elif inspect.isclass(value):
        for base in value.__mro__:
            if base.__module__.startswith("tundish"):
                for name in [*vars(base), *inspect.get_annotations(base), *attributes(base)]:
                    if not name.startswith("_"):
                        yield from names(f"{path}.{name}", getattr(value, name, None))


def attributes(cls: type) -> list[str]:
    """Return the attributes that a class's constructor sets."""
    init = vars(cls).get("__init__")
    return [step.argval for step in dis.get_instructions(init) if step.opname == "STORE_ATTR"] if init else []


def public() -> set[str]:
    return {name for top in tundish.__all__ for name in names(top, getattr(tundish, top))}


def test_released_names() -> None:
    released = set((pathlib.Path(__file__).parents[2] / "api" / "python.txt").read_text().splitlines())
    assert released
    assert released - public() == set()
