"""The settings of a consumer that limit, delete and hold back its jobs."""

from __future__ import annotations

import asyncio
import pathlib
import threading
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from datetime import timedelta
from typing import Any

import pytest
from conftest import Command, python, wait_until

import tundish


@contextmanager
def working(path: pathlib.Path, handle: Callable[[tundish.Delivery], object], **settings: Any) -> Iterator[None]:
    """Consume the queue jobs in a thread."""
    with tundish.open(path) as box:
        thread = threading.Thread(target=lambda: box.consume("work", handle, queue="jobs", **settings), daemon=True)
        thread.start()
        yield
    thread.join()


# Rules: PY-7.9
def test_timeout_tells_a_thread_to_give_up(path: pathlib.Path) -> None:
    def handle(delivery: tundish.Delivery) -> None:
        box.close()  # the drain is far longer than the timeout
        delivery.cancelled.wait(60)
        raise TimeoutError

    with tundish.open(path) as box:
        box.publish("jobs", 1)
        box.consume("work", handle, queue="jobs", max_attempts=1, timeout=0.1)
        assert [letter.error for letter in box.dead_letters("work")] == ["timed out after 1s: TimeoutError"]


# Rules: PY-7.9
def test_timeout_cancels_a_task(path: pathlib.Path) -> None:
    async def main() -> None:
        async with tundish.open_async(path) as box:
            job = await box.publish("jobs", 1)
            worker = asyncio.create_task(
                box.consume("work", lambda _: asyncio.sleep(600), queue="jobs", max_attempts=1, timeout="1s")
            )
            while (await box.job(job.id)).states.get("work") != "dead":
                await asyncio.sleep(0.05)
            assert "timed out after 1s" in str((await box.dead_letters("work"))[0].error)
        await worker

    asyncio.run(asyncio.wait_for(main(), 60))


# Rules: PY-7.9
def test_finished_jobs_are_deleted(path: pathlib.Path, command: Command) -> None:
    long_ago = ("--now", "1000")
    command("subscribe", "work", "--as", "worker", "--queue", "jobs", "--share", "one", "--consume", "on-ack")
    for step in [("publish", "jobs", "1"), ("pull", "work", "--as", "worker"), ("ack", "1", "--as", "worker")]:
        command(*long_ago, *step)
    assert command("list", "jobs")
    with working(path, print, delete_after=timedelta(days=1)):
        wait_until(lambda: not command("list", "jobs"))


@pytest.mark.parametrize(
    "settings", [{"timeout": 0}, {"timeout": "soon"}, {"delete_after": -1}, {"order_by_key": True}]
)
def test_bad_setting_is_named(path: pathlib.Path, settings: dict[str, Any]) -> None:
    with tundish.open(path) as box, pytest.raises(tundish.Invalid, match=next(iter(settings))):
        box.consume("work", print, **settings)


# Rules: PY-7.10
@pytest.mark.usefixtures("command")
def test_paused_subscription_gives_out_nothing(path: pathlib.Path) -> None:
    async def resume() -> None:
        async with tundish.open_async(path) as box:
            await box.set_paused("s", False)

    with tundish.open(path, name="w") as box:
        box.publish("q", 7)
        box.set_paused("s", True)
        assert list(box.pull("s")) == []
        asyncio.run(resume())
        assert [mail.payload for mail in box.pull("s")] == [7]
        with pytest.raises(tundish.NotFound, match="missing"):
            box.set_paused("missing", True)
        with pytest.raises(tundish.Invalid, match="does not lease"):
            box.set_paused("news", True)


# Rules: PY-7.11
def test_jobs_of_a_key_run_in_order(path: pathlib.Path) -> None:
    begun: list[int] = []

    def handle(delivery: tundish.Delivery) -> None:
        begun.append(delivery.payload)
        if delivery.attempt == 1:
            raise ConnectionError

    with tundish.open(path) as box:
        box.publish_many("jobs", range(3), key="account")
    with working(path, handle, order_by_key=True, workers=4, backoff=[0]):
        wait_until(lambda: len(begun) == 6)
    assert begun == [0, 0, 1, 1, 2, 2]


# Rules: PY-7.11
def test_subscribe_turns_order_on_and_off(path: pathlib.Path) -> None:
    async def main() -> None:
        async with tundish.open_async(path, name="w") as box:
            await box.subscribe("work", queue="jobs", share="one", consume="on-ack", order_by_key=True)
            await box.publish_many("jobs", ["a1", "a2", "b1"], key=lambda job: job[0])
            assert [mail.payload async for mail in box.pull("work")] == ["a1", "b1"]

    asyncio.run(main())
    with tundish.open(path, name="w") as box:
        for order_by_key, want in [(True, []), (False, ["a2"])]:
            box.subscribe("work", queue="jobs", share="one", consume="on-ack", order_by_key=order_by_key)
            assert [mail.payload for mail in box.pull("work")] == want


# Rules: LIB-17.1, PY-7.3
def test_job_that_kills_python_spares_its_neighbours(path: pathlib.Path) -> None:
    worker = """
together = threading.Barrier(3)
def handle(job):
    if job.attempt < 3:
        together.wait()
    if job.payload == 'crash':
        os.kill(os.getpid(), signal.SIGKILL)
    time.sleep(60 if job.attempt < 3 else 0.2)
box.consume('work', handle, queue='jobs', workers=3, max_attempts=3, backoff=[0])
"""

    def states() -> list[str]:
        return [box.job(item).states["work"] for item in (1, 2, 3)]

    with tundish.open(path) as box:
        box.publish_many("jobs", ["slow", "slow", "crash"])
        for _ in range(3):
            python(worker, path)
            wait_until(lambda: "running" not in states())
        with working(path, print):
            wait_until(lambda: set(states()) <= {"done", "dead"})
        assert states() == ["done", "done", "dead"]
