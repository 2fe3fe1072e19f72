"""Logs the program's notes."""

from __future__ import annotations

import functools
import logging
import re
from typing import Any

log = logging.getLogger("tundish")

LEVELS = {"INFO": logging.INFO, "WARN": logging.WARNING, "ERROR": logging.ERROR}  # by their names in Go


@functools.lru_cache(maxsize=1000)
def warn_once(text: str) -> None:
    log.warning("%s", text)


def log_notes(answer: Any) -> None:
    """Log the notes of an answer, or of its rows. One that several rows have is logged once."""
    rows = answer if isinstance(answer, list) else [answer]
    for note in dict.fromkeys(note for row in rows if isinstance(row, dict) for note in row.get("notes", ())):
        if " is JSON text, " in note:  # each child would repeat it, and tundish.publish starts one for each call
            warn_once(note)
        else:
            log.warning("%s", note)


def attempt_in(line: str) -> tuple[int, int] | None:
    """Return the item and the attempt whose outcome a line of a consumer's log reports."""
    found = re.search(r" item=(\d+) attempt=(\d+) error=", line)
    return (int(found[1]), int(found[2])) if found else None


def pass_on(line: str, cause: BaseException | None = None) -> None:
    """Log a line of a child's standard error. If it is an error, it gets the traceback of cause."""
    if record := re.fullmatch(r"(tundish: )level=(\w+) (.*)", line):
        level = LEVELS.get(record[2], logging.WARNING)
        log.log(level, "%s%s", record[1], record[3], exc_info=cause if level == logging.ERROR else None)
    elif " does not choose the inbox" in line:  # each child would repeat it
        warn_once(line)
    else:
        log.warning("%s", line)
