"""Lists what waits for its time."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import datetime, timezone
from typing import Any

from ._errors import Invalid
from ._steps import Core, Item, Steps


@dataclass(frozen=True, kw_only=True)
class Scheduled:
    """An item or a message that waits for its time. number is what unschedule takes. The times are in UTC."""

    number: int
    queue: str
    key: str | None
    payload: Any
    at: datetime
    expires: datetime | None


@dataclass(frozen=True, kw_only=True)
class PeriodicJob:
    """A schedule on which a Go program publishes a job. The times are in UTC.

    at is when the next run is due. If expected is False, that run is more than a minute late, or no program has
    confirmed the schedule for two hours. last_run is None before the first run.
    """

    queue: str
    key: str
    at: datetime
    expected: bool
    last_run: datetime | None


def list_scheduled(core: Core, queue: str | None, limit: int | None) -> Steps[list[Scheduled]]:
    if limit is not None and limit < 1:
        raise Invalid(f"limit {limit} would list nothing; give 1 or more, or None for all", "invalid")
    rows = yield from core.call("list_scheduled", True, queue=queue, limit=limit or -1)
    return list(map(_scheduled_of, rows))


def _scheduled_of(row: dict[str, Any]) -> Scheduled:
    return Scheduled(
        number=row["scheduled"], queue=row["queue"], key=row["key"], payload=row["payload"],
        at=datetime.fromtimestamp(row["at"], timezone.utc),
        expires=datetime.fromtimestamp(row["expires_at"], timezone.utc) if "expires_at" in row else None,
    )  # fmt: skip


def list_periodic(core: Core, queue: str | None) -> Steps[list[PeriodicJob]]:
    rows = yield from core.call("list_periodic", True, queue=queue)
    return list(map(_periodic_job_of, rows))


def _periodic_job_of(row: dict[str, Any]) -> PeriodicJob:
    return PeriodicJob(
        queue=row["queue"], key=row["key"], expected=row["expected"],
        at=datetime.fromtimestamp(row["at"], timezone.utc),
        last_run=datetime.fromtimestamp(row["published_at"], timezone.utc) if "published_at" in row else None,
    )  # fmt: skip


def unschedule(core: Core, which: int | Item | Scheduled) -> Steps[None]:
    number = which.scheduled if isinstance(which, Item) else which.number if isinstance(which, Scheduled) else which
    yield from core.call("unschedule", False, number=number)
