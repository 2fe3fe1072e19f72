"""Turns Python's values into the program's parameters."""

from __future__ import annotations

import enum
import math
import os
import re
from datetime import datetime, timedelta
from typing import Any, Protocol, TypeAlias, cast

from ._errors import Invalid

Duration: TypeAlias = float | timedelta | str
Path: TypeAlias = str | os.PathLike[str]

LONGEST = timedelta(days=36500)  # that the program takes


class Omitted(enum.Enum):
    """The default of an argument for which None is probably a mistake."""

    OMITTED = enum.auto()

    def __repr__(self) -> str:
        return "..."


OMITTED = Omitted.OMITTED
Database: TypeAlias = Path | Omitted | None


class HasID(Protocol):
    """An Item, Mail, Delivery, DeadLetter or Job."""

    @property
    def id(self) -> int: ...


def parameters(**params: Any) -> dict[str, Any]:
    """Leave out what was not given, and write times as the command line does."""
    given = {name: value for name, value in params.items() if value is not None or name == "payload"}
    for name in given.keys() & {"at", "delay", "delete_after", "drain", "every", "expires", "lease", "timeout"}:
        given[name] = _time_text(given[name])
    for name in given.keys() & {"filter", "template"}:
        if callable(given[name]):
            raise Invalid(f"{name} is a function; give a jq expression, such as '.payload.ok'", "invalid")
    if given.get("delay") == "0":
        del given["delay"]
    return given


def is_relative(path: Path | None) -> bool:
    """Report whether the meaning of a path depends on the working folder. That of a server's address does not."""
    if path is None:
        return False
    text = os.fsdecode(path)
    return not (os.path.isabs(text) or text.startswith("~/") or "://" in text)


def anchored(program: str) -> str:
    """Return a name that means the same program in any working folder. A bare name is left to PATH."""
    return os.path.join(os.getcwd(), program) if os.path.dirname(program) and is_relative(program) else program


def seconds(duration: Duration) -> float:
    if isinstance(duration, str):
        if not (found := re.fullmatch(r"([0-9]+)([smhd]?)", duration)):
            raise Invalid(f"{duration!r} is not a duration; give seconds, a timedelta, or text such as '5m'", "invalid")
        return int(found[1]) * {"m": 60, "h": 3600, "d": 86400}.get(found[2], 1)
    return duration.total_seconds() if isinstance(duration, timedelta) else duration


def whole_seconds(duration: Duration) -> int:
    """Round up. math.inf becomes the longest duration."""
    return math.ceil(min(seconds(duration), seconds(LONGEST)))


def _time_text(value: object) -> str:
    """Round up to a second, so that nothing happens early. The program refuses what is not a time."""
    if isinstance(value, datetime):
        return f"@{math.ceil(value.timestamp())}"
    if isinstance(value, float | timedelta) and math.isfinite(seconds(value)):
        return str(math.ceil(seconds(value)))
    return str(value)


def one_database(database: Database, db: Database, config: Path | None) -> Path | None:
    """Return the database that either argument names, or None if the configuration chooses it (PY-8.5)."""
    named = [value for value in (database, db) if value is not None and not isinstance(value, Omitted)]
    if len(named) > 1:
        raise Invalid("database and db were both given; leave one of them out", "invalid")
    if named:
        return named[0]
    if config is None and (database is None or db is None):
        raise Invalid(
            "the database is None, perhaps because an environment variable is not set;"
            " give a path or a URL, or leave the argument out to use your personal inbox",
            "invalid",
        )
    return None


def id_of(item: int | HasID) -> int:
    """Take an id, or any of our results that has one."""
    if getattr(item, "scheduled", 0):
        raise Invalid("the item waits for its time, so it has no id yet; give it a key, and use job_by_key", "invalid")
    return cast(int, getattr(item, "id", item))  # the program refuses other values
