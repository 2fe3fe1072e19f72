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


def pass_on(line: str) -> None:
    """Log a line of a child's standard error. Each child would repeat the one about an ignored variable."""
    if record := re.fullmatch(r"(tundish: )level=(\w+) (.*)", line):
        log.log(LEVELS.get(record[2], logging.WARNING), "%s%s", record[1], record[3])
    elif " does not choose the inbox" in line:
        warn_once(line)
    else:
        log.warning("%s", line)
