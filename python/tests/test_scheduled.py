"""A program finds what it has scheduled, and takes it back."""

from __future__ import annotations

import asyncio
import pathlib
from datetime import datetime, timedelta, timezone

import pytest

import tundish


# Rules: PY-7.7
def test_scheduled_messages_are_listed_and_cancelled(path: pathlib.Path) -> None:
    at = datetime(2099, 1, 31, 9, 30, tzinfo=timezone.utc)
    with tundish.open(path, name="ann") as box:
        assert box.list_scheduled() == []
        job = box.publish("q", {"n": 1}, key="k", at=at, expires=at + timedelta(hours=1))
        reminder = box.send("ann", "stand up", at="17:00")

        first, second = box.list_scheduled()
        assert (first.number, first.payload["text"], first.expires) == (reminder.scheduled, "stand up", None)
        assert first.at.astimezone().strftime("%H:%M") == "17:00"
        assert second == tundish.Scheduled(
            number=job.scheduled, queue="q", key="k", payload={"n": 1}, at=at, expires=at + timedelta(hours=1)
        )
        assert box.list_scheduled("q") == [second]
        assert box.list_scheduled(limit=1) == [first]

        box.unschedule(reminder.scheduled)
        assert box.list_scheduled(limit=None) == [second]
        with pytest.raises(tundish.NotFound):
            box.unschedule(reminder.scheduled)
        with pytest.raises(tundish.Invalid):
            box.list_scheduled(limit=0)


# Rules: PY-7.7
def test_tasks_list_and_cancel_too(path: pathlib.Path) -> None:
    async def main() -> None:
        async with tundish.open_async(path) as box:
            await box.publish_many("q", range(30), at="17:00")
            waiting = await box.list_scheduled(limit=None)
            assert len(waiting) == 30
            await box.unschedule(waiting[0].number)
            assert await box.list_scheduled() == waiting[1:]

    asyncio.run(main())
