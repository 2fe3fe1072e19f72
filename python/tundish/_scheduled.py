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


def unschedule(core: Core, which: int | Item | Scheduled) -> Steps[None]:
    number = which.scheduled if isinstance(which, Item) else which.number if isinstance(which, Scheduled) else which
    yield from core.call("unschedule", False, number=number)
