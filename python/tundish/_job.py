"""Finds and cancels jobs."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Any, Literal

from ._errors import TooLate
from ._steps import Core, Steps


@dataclass(frozen=True, kw_only=True)
class Job:
    """An item with what has become of it. id is 0 while it waits for its time.

    states has its state in each worker's subscription, by name. "skipped" means that it has
    expired, or that a filter or a seek has passed over it. errors has its last error in each
    subscription in which it has failed and is not done. A subscription is missing from states
    until its first worker has started.
    """

    id: int
    queue: str
    key: str | None
    payload: Any
    states: dict[str, Literal["waiting", "running", "retrying", "done", "dead", "skipped"]]
    errors: dict[str, str]


def find_job(core: Core, **which: int | str) -> Steps[Job]:
    row = yield from core.call("job", True, **which)
    errors = {failure["subscription"]: failure["error"] for failure in row.pop("failures", ())}
    return Job(errors=errors, **row)


def cancel_jobs(core: Core, queue: str, key: str) -> Steps[int]:
    row = yield from core.call("cancel", False, queue=queue, key=key)
    if row["too_late"]:
        text = f"it is too late to cancel the job {key!r} in the queue {queue!r}: it is running or has finished"
        raise TooLate(text, "claimed")
    return int(row["cancelled"])
