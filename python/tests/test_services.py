"""What a service needs besides a consumer: batches, times, questions, and pulls of several workers."""

from __future__ import annotations

import asyncio
import itertools
import json
import math
import pathlib
from concurrent.futures import ThreadPoolExecutor
from datetime import datetime, timedelta, timezone

import pytest
from conftest import Command, payloads, wait_until

import tundish


# Rules: PY-8.1, RPC-7.1
def test_publish_many(path: pathlib.Path, command: Command) -> None:
    with tundish.open(path) as box:
        assert box.publish_many("q", []) == []
        items = box.publish_many("q", ["a", None, "a", None], dedupe=lambda payload: payload)
        assert items == [tundish.Item(1), tundish.Item(2), tundish.Item(1, duplicate=True), tundish.Item(3)]
        with pytest.raises(tundish.Invalid, match=r"items\[1\].*key"):
            box.publish_many("q", ["good", "b\nad"], key=str)
        with pytest.raises(tundish.Invalid, match="at most 10000 items"):
            box.publish_many("q", itertools.count())
        with pytest.raises(tundish.Invalid, match="one dict"):
            box.publish_many("q", {"n": 1})
    assert payloads(command) == ["a", None, None]


# Rules: PY-8.2
def test_times_and_configuration(tmp_path: pathlib.Path, command: Command) -> None:
    (tmp_path / "c.yml").write_text("format: 1\ndatabase: t.db\n")
    berlin = datetime(2090, 1, 1, 1, 0, 0, 1, timezone(timedelta(hours=1)))
    with tundish.open(config=tmp_path / "c.yml") as box:
        box.publish("q", 1, expires=berlin, delay=timedelta(0))
        box.publish("q", 2, expires=timedelta(days=1, milliseconds=1))
        assert box.publish("q", 3, at=berlin).scheduled and box.publish("q", 4, delay=3600.5).scheduled
        for wrong in timedelta(days=-1), math.inf, math.nan:
            with pytest.raises(tundish.Invalid, match="not a duration"):
                box.publish("q", 5, delay=wrong)
    first, second = (json.loads(command("show", item, "--json")) for item in "12")
    assert first["expires_at"] == 3786912001
    # created_at is rounded down, and expires_at up, unless the clock was on a whole second.
    assert second["expires_at"] - second["created_at"] in (86401, 86402)


# Rules: PY-8.1, RPC-5.2
def test_ask(path: pathlib.Path) -> None:
    async def main() -> None:
        async with tundish.open_async(path, name="w") as box:
            assert [mail async for mail in box.pull("mail:w")] == [] and not path.exists()
            inbox = box.pull("mail:v", subscriber="v", wait=timedelta(minutes=1))
            asking = asyncio.create_task(box.ask("v", "may I?", wait=math.inf))
            await box.reply((await anext(inbox)).id, "yes", sender="v")
            assert await asking == "yes"
            assert await box.ask("v", "again?", wait=0.1) is None
            await box.reply((await anext(inbox)).id, "late", sender="v")
            assert (await anext(box.pull("mail:w", wait=60))).payload["text"] == "late"
            assert [mail async for mail in box.pull("mail:new", subscriber="new")] == []

    asyncio.run(main())


# Rules: RPC-8.1
def test_late_nack_under_one_name(path: pathlib.Path, command: Command) -> None:
    with tundish.open(path, name="w") as box:
        box.subscribe("short", queue="q", share="one", consume="on-ack", lease=timedelta(seconds=1))
        box.publish("q", 1)
        late = next(box.pull("short"))
        box.subscribe("short", queue="q", share="one", consume="on-ack")
        current = next(box.pull("short", wait=60))
        assert (late.attempt, current.attempt) == (1, 2)
        with pytest.raises(tundish.Leased):
            late.nack()
        with pytest.raises(tundish.Leased):
            late.extend(1)
        assert list(box.pull("short")) == []
        current.extend(timedelta(hours=1))
        current.nack(reason="no disk")
    assert "no disk" in command("show", "1", "--json")


# Rules: PY-3.6
def test_close_ends_what_waits(path: pathlib.Path, command: Command) -> None:
    with ThreadPoolExecutor() as pool, tundish.open(path, name="w") as box:
        box.publish("other", 1)
        pulling, asking = pool.submit(lambda: list(box.pull("s", wait=90))), pool.submit(box.ask, "v", "well?", wait=90)
        child = box._core.child
        assert child
        wait_until(lambda: len(child.calls) == 2)
        box.close()
        assert (pulling.result(60), asking.result(60), box._core.child) == ([], None, child)


# Rules: RPC-5.3
def test_failing_filter_warns(path: pathlib.Path, caplog: pytest.LogCaptureFixture) -> None:
    with tundish.open(path, name="w") as box:
        box.subscribe("picky", queue="q", filter=".payload.n > 0")
        box.publish_many("q", ["one", "two"])
        assert list(box.pull("picky")) == []
        box.publish("q", {"n": 1})
        assert [mail.id for mail in box.pull("picky")] == [3]
    (warning,) = caplog.messages
    assert "picky skipped 2 of its items, because the filter failed: " in warning
