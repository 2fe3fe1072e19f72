"""Closing a box of asyncio lets its jobs finish."""

from __future__ import annotations

import asyncio
import pathlib

import pytest

import tundish


# Rules: PY-7.8
@pytest.mark.parametrize("is_cancelled", [False, True])
def test_close_waits_for_the_running_job(path: pathlib.Path, is_cancelled: bool) -> None:
    async def main() -> None:
        box, began = tundish.open_async(path, name="w"), asyncio.Event()

        async def handle(_: tundish.Delivery) -> None:
            began.set()
            assert [mail async for mail in box.pull("mail:w", wait=60)] == []  # until the box is closed
            assert first_child
            await asyncio.wrap_future(first_child.exited)
            await box.publish("next", 1)

        await box.publish("q", 1)
        first_child = box._core.child
        worker = asyncio.create_task(box.consume("s", handle, queue="q", drain=600))
        await began.wait()
        if is_cancelled:
            worker.cancel()
        await box.close()
        assert worker.done() and box._core.child and box._core.child.ended

    asyncio.run(main())
    with tundish.open(path) as box:
        assert box.job(1).states == {"s": "done"}


# Rules: PY-7.8
@pytest.mark.parametrize("has_begun", [False, True])
def test_close_ends_a_worker_that_is_new_or_stuck(path: pathlib.Path, has_begun: bool) -> None:
    async def main() -> None:
        began = asyncio.Event()

        async def hang(_: tundish.Delivery) -> None:
            began.set()
            await asyncio.Event().wait()

        async with tundish.open_async(path) as box:
            await box.publish("q", 1)
            worker = asyncio.create_task(box.consume("s", hang, queue="q", drain=0))
            if has_begun:
                await began.wait()
        assert worker.result() is None

    asyncio.run(main())


# Rules: PY-7.8
def test_handler_closes_its_box_through_another_task(path: pathlib.Path) -> None:
    async def main() -> None:
        async with tundish.open_async(path) as box:
            await box.publish("q", 1)
            await box.consume("s", lambda _: asyncio.create_task(box.close()), queue="q")
            assert (await box.job(1)).states == {"s": "done"}

    asyncio.run(main())
