"""Logs the program's notes."""

from __future__ import annotations

import contextvars
import logging
import re
from typing import Any

log = logging.getLogger("tundish")

LEVELS = {"INFO": logging.INFO, "WARN": logging.WARNING, "ERROR": logging.ERROR}  # by their names in Go

# Words of the notes that each child would repeat. tundish.publish starts a child for each call.
REPEATED = (
    " is JSON text, ",
    " does not choose the inbox",
    " is on a shared file system",
    "no subscription reads the queue ",
    " is the name of a subscription, whose queue is ",
)
MAX_REMEMBERED = 1000  # of those notes

_warned: dict[str, object] = {}
_is_logging_note = contextvars.ContextVar("tundish_is_logging_note", default=False)


def warn(note: str) -> None:
    """Log a note. One that each child would repeat is logged once in a process.

    A log handler may itself publish or send the note. The notes of that call are dropped, or it would never end.
    """
    if _is_logging_note.get():
        return
    if any(words in note for words in REPEATED) and not _is_first(note):
        return

    token = _is_logging_note.set(True)
    try:
        log.warning("%s", note)
    finally:
        _is_logging_note.reset(token)


def _is_first(note: str) -> bool:
    """Report whether this call is the first with a note, even among threads. A lock could be held at a fork."""
    if len(_warned) > MAX_REMEMBERED:
        _warned.clear()
    this_call = object()
    return _warned.setdefault(note, this_call) is this_call


def log_notes(answer: Any) -> None:
    """Log the notes of an answer, or of its rows. One that several rows have is logged once."""
    if isinstance(answer, dict) and "notes" not in answer:
        return
    rows = answer if isinstance(answer, list) else [answer]
    for note in dict.fromkeys(note for row in rows if isinstance(row, dict) for note in row.get("notes", ())):
        warn(note)


def attempt_in(line: str) -> tuple[int, int] | None:
    """Return the item and the attempt whose outcome a line of a consumer's log reports."""
    found = re.search(r" item=(\d+) attempt=(\d+) error=", line)
    return (int(found[1]), int(found[2])) if found else None


def pass_on(line: str, cause: BaseException | None = None) -> None:
    """Log a line of a child's standard error. If it is an error, it gets the traceback of cause."""
    if record := re.fullmatch(r"(tundish: )level=(\w+) (.*)", line):
        level = LEVELS.get(record[2], logging.WARNING)
        log.log(level, "%s%s", record[1], record[3], exc_info=cause if level == logging.ERROR else None)
    else:
        warn(line)
