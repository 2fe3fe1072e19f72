"""Logs the program's notes, and warns of calls that probably do something else than their author meant."""

from __future__ import annotations

import functools
import json
import logging
from typing import Any

log = logging.getLogger("tundish")


@functools.lru_cache(maxsize=1000)
def warn_once(text: str) -> None:
    log.warning("%s", text)


def warn(answer: dict[str, Any]) -> None:
    for note in answer.get("notes", ()):
        log.warning("%s", note)


def pass_on(line: str) -> None:
    """Log a line of a child's standard error. Each child would repeat the one about an ignored variable."""
    if " does not choose the inbox" in line:
        warn_once(line)
    else:
        log.warning("%s", line)


def warn_if_encoded(queue: str, payload: object) -> None:
    """Warn of the result of json.dumps, in which a filter finds no fields."""
    if not (isinstance(payload, str) and payload.startswith(("{", "["))):
        return
    try:
        json.loads(payload)
    except (ValueError, RecursionError):
        return
    warn_once(f"a payload for {queue!r} is JSON text, which is stored as one string; leave json.dumps out")


def warn_of_kept_rules(given: dict[str, Any], stored: dict[str, Any]) -> None:
    """Warn if a subscribe without a queue has tried to remove a rule."""
    for name in "filter", "template", "limit", "order_by_key":
        if given[name] is not None and not given[name] and name in stored:
            log.warning("%s stays as it was; to remove it, give queue and the rules that you want to keep", name)
