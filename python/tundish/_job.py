"""Finds and cancels jobs."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import datetime, timezone
from typing import Any, Literal

from ._errors import TooLate
from ._steps import Core, Steps


@dataclass(frozen=True, kw_only=True)
class Failure:
    """An attempt at a job that did not succeed.

    kind is "error", "postponed" after RetryAfter, or "lost" if the lease ended without a result.
    round grows when the job starts afresh, as after an unpark, and round_ended says that it has
    done so since. number counts the job's failures, so a gap means that some were not kept.
    """

    subscription: str
    number: int
    round: int
    round_ended: bool = False
    attempt: int
    at: datetime
    worker: str
    kind: Literal["error", "postponed", "lost"]
    error: str


@dataclass(frozen=True, kw_only=True)
class Job:
    """An item with what has become of it. id is 0 while it waits for its time.

    states has its state in each worker's subscription, by name. "skipped" means that it has
    expired, or that a filter or a seek has passed over it. errors has its last error in each
    subscription in which it has failed and is not done; for a dead job, that is the cause of its
    death. history has its first and its latest failures in each subscription, even after it has
    succeeded. A subscription is missing from states until its first worker has started.
    """

    id: int
    queue: str
    key: str | None
    payload: Any
    states: dict[str, Literal["waiting", "running", "retrying", "done", "dead", "skipped"]]
    errors: dict[str, str]
    history: tuple[Failure, ...] = ()


def find_job(core: Core, **which: int | str) -> Steps[Job]:
    row = yield from core.call("job", True, **which)
    errors = {failure["subscription"]: failure["error"] for failure in row.pop("failures", ())}
    history = tuple(_failure(**entry) for entry in row.pop("history", ()))
    return Job(errors=errors, history=history, **row)


def _failure(at: int, **entry: Any) -> Failure:
    return Failure(at=datetime.fromtimestamp(at, timezone.utc), **entry)


def cancel_jobs(core: Core, queue: str, key: str) -> Steps[int]:
    row = yield from core.call("cancel", False, queue=queue, key=key)
    if row["too_late"]:
        text = f"it is too late to cancel the job {key!r} in the queue {queue!r}: it is running or has finished"
        raise TooLate(text, "claimed")
    return int(row["cancelled"])
