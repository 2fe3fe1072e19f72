"""The inbox of tundish, for programs in Python.

    import tundish

    box = tundish.open()
    box.publish("ci", {"repo": "web", "ok": False})
    for mail in box.pull("builds", subscriber="fixer", wait=30):
        print(mail.payload)
        mail.ack()

All work is done by the program tundish, of which a box keeps one child, and one for each consumer.
"""

from __future__ import annotations

import os
from datetime import datetime
from typing import TYPE_CHECKING, Any

from ._async_box import AsyncBox
from ._box import Box
from ._errors import Error, Invalid, Leased, NotFound, TooLate
from ._guesses import unknown_in_module
from ._handlers import DeadLetter, Delivery, Park, RetryAfter
from ._job import Failure, Job
from ._lookup import Fate
from ._mail import AsyncMail, Mail
from ._scheduled import Scheduled
from ._steps import Item
from ._values import OMITTED, Database, Duration

__all__ = [
    "AsyncBox", "AsyncMail", "Box", "DeadLetter", "Delivery", "Error", "Failure", "Fate", "Invalid", "Item", "Job",
    "Leased", "Mail", "NotFound", "Park", "RetryAfter", "Scheduled", "TooLate", "open", "open_async",
    "publish",
]  # fmt: skip

for _public in (
    AsyncBox, AsyncMail, Box, DeadLetter, Delivery, Error, Failure, Fate, Invalid, Item, Job, Leased, Mail, NotFound,
    Park, RetryAfter, Scheduled, TooLate,
):  # fmt: skip
    _public.__module__ = __name__  # a traceback says tundish.Leased

if not TYPE_CHECKING:  # or a type checker would accept every name

    def __getattr__(name: str) -> object:
        raise unknown_in_module(name)


def open(
    database: Database = OMITTED, *, name: str | None = None, program: str | None = None,
    config: str | os.PathLike[str] | None = None, db: Database = OMITTED,
) -> Box:  # fmt: skip
    """Return the inbox in a database: the user's own, or that at a path or an address.

    An address may have a password, as in postgres://USER:PASSWORD@HOST/DATABASE.
    db is another name for database. None raises Invalid unless config is given, because it
    usually comes from an environment variable that is not set.
    name is the sender and subscriber of calls that give none: by default TUNDISH_AS, the session
    of the agent that runs this program, or the login name.
    program is the path of tundish, if it is neither beside Python nor on PATH.
    config is the path of a configuration file to read instead of the user's.
    Relative paths keep their meaning if the working folder changes later.
    Nothing is started or opened before the first call. Threads may share a box.
    """
    return Box(database, name, program, config, db=db)


def open_async(
    database: Database = OMITTED, *, name: str | None = None, program: str | None = None,
    config: str | os.PathLike[str] | None = None, db: Database = OMITTED,
) -> AsyncBox:  # fmt: skip
    """Return the same as open does, with methods for asyncio."""
    return AsyncBox(database, name, program, config, db=db)


def publish(
    queue: str, payload: Any, key: str | None = None, db: Database = OMITTED,
    config: str | os.PathLike[str] | None = None, *, database: Database = OMITTED,
    program: str | None = None, dedupe: str | None = None, expires: Duration | datetime | None = None,
) -> int:  # fmt: skip
    """Publish one JSON value, and return its id once it is on the disk.

    The arguments are those of open and Box.publish. A delayed item has no id yet, so it needs a box.
    Each call starts the program tundish, so a box is faster for many items.
    """
    if config is not None and not os.path.exists(config):
        raise Invalid(f"{os.fspath(config)}: no such config file; create it, or leave config out", "invalid")
    with open(database, db=db, program=program, config=config) as box:
        return box.publish(queue, payload, key=key, dedupe=dedupe, expires=expires).id
