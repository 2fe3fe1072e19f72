"""A program cancels a job by its key."""

from __future__ import annotations

import asyncio
import pathlib
import time

import pytest

import tundish


# Rules: PY-7.6
def test_cancel_stops_waiting_jobs_and_is_too_late_for_others(path: pathlib.Path) -> None:
    handled: list[int] = []
    refused: list[str] = []

    def handle(delivery: tundish.Delivery) -> None:
        handled.append(delivery.payload)
        try:
            box.cancel("q", "kept")
        except tundish.TooLate as error:
            refused.append(error.code)
        box.close()

    with tundish.open(path) as box:
        box.publish("q", 1, key="gone")
        box.publish("q", 2, key="gone", delay=3600)
        box.publish("q", 3, key="kept")
        assert [box.cancel("q", "gone"), box.cancel("q", "gone")] == [2, 0]
        box.consume("s", handle, queue="q")
        assert (handled, refused) == ([3], ["claimed"])
        with pytest.raises(tundish.TooLate, match="'kept' in the queue 'q'"):
            box.cancel("q", "kept")


# Rules: PY-7.6
def test_cancel_with_asyncio(path: pathlib.Path) -> None:
    async def cancel() -> int:
        async with tundish.open_async(path) as box:
            await box.publish("q", 1, key="k", delay=3600)
            with pytest.raises(tundish.Invalid):
                await box.cancel("", "k")
            return await box.cancel("q", "k")

    assert asyncio.run(cancel()) == 1


# Rules: LIB-13.1, IN-3.2
def test_a_cancelled_reminder_can_be_moved_but_not_by_a_unix_time(path: pathlib.Path) -> None:
    with tundish.open(path) as box:
        box.publish("q", "Monday", key="k", dedupe="d", delay=3600)
        box.cancel("q", "k")
        with pytest.raises(tundish.Invalid, match=r'looks like a Unix time.* give at="@'):
            box.publish("q", "Tuesday", key="k", dedupe="d", delay=time.time() + 7200)
        box.publish("q", "Tuesday", key="k", dedupe="d", delay=7200)
        assert [reminder.payload for reminder in box.list_scheduled("q")] == ["Tuesday"]
