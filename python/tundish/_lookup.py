"""Finds a prompt of the outbox by its client's id."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import datetime, timezone
from typing import Literal

from ._steps import Core, Steps


@dataclass(frozen=True, kw_only=True)
class Fate:
    """What has become of a prompt. An unknown one was never accepted, or has been forgotten.

    id is the outbox's own id, and ended_at is when the prompt was delivered or dismissed. The times
    are in UTC. Only a waiting prompt has a status and a last_error. With the status "error", it
    waits for a person to retry or dismiss it.
    """

    state: Literal["waiting", "delivered", "dismissed", "unknown"]
    id: str | None = None
    accepted_at: datetime | None = None
    ended_at: datetime | None = None
    status: str | None = None
    last_error: str | None = None


def lookup(core: Core, workspace: str, session: str, client_id: str) -> Steps[Fate]:
    row = yield from core.call("lookup", True, workspace=workspace, session=session, client_id=client_id)
    return Fate(
        state=row["state"], id=row.get("id"), status=row.get("status"), last_error=row.get("last_error"),
        accepted_at=_time_of(row.get("accepted_at")), ended_at=_time_of(row.get("ended_at")),
    )  # fmt: skip


def _time_of(seconds: int | None) -> datetime | None:
    return None if seconds is None else datetime.fromtimestamp(seconds, timezone.utc)
