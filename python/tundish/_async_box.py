from __future__ import annotations

import contextvars
from collections.abc import AsyncIterator, Awaitable, Callable, Iterable, Sequence
from datetime import datetime, timedelta
from types import TracebackType
from typing import TYPE_CHECKING, Any, Literal

from ._consumer import Consumer
from ._guesses import AdvisesOnMethods
from ._handlers import DeadLetter, Delivery, Tasks
from ._job import Job, cancel_jobs, find_job
from ._lookup import Fate, lookup
from ._mail import AsyncMail, _fields
from ._run import _await
from ._scheduled import Scheduled, list_scheduled, unschedule
from ._steps import Core, Item, T
from ._values import OMITTED, Database, Duration, HasID, Path, id_of, one_database

if TYPE_CHECKING:
    import asyncio

# The boxes whose handlers have started the current task, directly or not.
_handling: contextvars.ContextVar[tuple[Core, ...]] = contextvars.ContextVar("tundish_handling", default=())


class AsyncBox(AdvisesOnMethods):
    """An inbox for asyncio. Tasks may share it, and a fork gets a child of its own."""

    def __init__(
        self, database: Database = OMITTED, name: str | None = None, program: str | None = None,
        config: Path | None = None, *, db: Database = OMITTED,
    ) -> None:  # fmt: skip
        """Like tundish.open."""
        self._core = Core(one_database(database, db, config), name, program, config)
        self._consuming: set[asyncio.Future[None]] = set()  # each is done when its call of consume ends

    async def publish(
        self, queue: str, payload: Any, *, key: str | None = None, dedupe: str | None = None,
        delay: Duration | None = None, at: datetime | str | None = None, expires: Duration | datetime | None = None,
    ) -> Item:  # fmt: skip
        """Like Box.publish."""
        return await _await(self._core.publish(queue, payload, key, dedupe, delay, at, expires))

    async def publish_many(
        self, queue: str, payloads: Iterable[T], *, key: str | Callable[[T], str | None] | None = None,
        dedupe: Callable[[T], str | None] | None = None,
        delay: Duration | None = None, at: datetime | str | None = None, expires: Duration | datetime | None = None,
    ) -> list[Item]:  # fmt: skip
        """Like Box.publish_many."""
        return await _await(self._core.publish_many(queue, payloads, key, dedupe, delay=delay, at=at, expires=expires))

    async def send(
        self, to: str, text: str, *, sender: str | None = None, dedupe: str | None = None,
        delay: Duration | None = None, at: datetime | str | None = None, expires: Duration | datetime | None = None,
    ) -> Item:  # fmt: skip
        """Like Box.send."""
        options = {"as": sender, "dedupe": dedupe, "delay": delay, "at": at, "expires": expires}
        return await _await(self._core.write("send", to=to, text=text, **options))

    async def ask(self, to: str, text: str, *, sender: str | None = None, wait: Duration = 600) -> str | None:
        """Like Box.ask."""
        return await _await(self._core.ask(to, text, sender, wait))

    async def reply(self, id: int | HasID, text: str, *, sender: str | None = None) -> Item:
        """Like Box.reply."""
        return await _await(self._core.write("reply", id=id_of(id), text=text, **{"as": sender}))

    async def subscribe(
        self, subscription: str, *, subscriber: str | None = None, queue: str | None = None,
        filter: str | None = None, template: str | None = None, limit: int | None = None,
        select: Literal["since-last-read", "latest", "latest-per-key"] | None = None,
        share: Literal["all", "one"] | None = None, consume: Literal["on-read", "on-ack"] | None = None,
        lease: Duration | None = None, max_attempts: int | None = None, every: Duration | None = None,
        start: Literal["all", "new"] | None = None, order_by_key: bool | None = None,
    ) -> None:  # fmt: skip
        """Like Box.subscribe."""
        await _await(self._core.subscribe(
            subscription, subscriber, queue=queue, filter=filter, template=template, limit=limit, select=select,
            share=share, consume=consume, lease=lease, max_attempts=max_attempts, every=every, start=start,
            order_by_key=None if order_by_key is None else bool(order_by_key),
        ))  # fmt: skip

    async def consume(
        self, subscription: str, handler: Callable[[Delivery], Awaitable[object]], *, subscriber: str | None = None,
        queue: str | None = None, filter: str | None = None, lease: Duration | None = None,
        max_attempts: int | None = None, workers: int = 1, backoff: Sequence[float | timedelta] = (),
        drain: Duration | None = None, timeout: Duration | None = None, delete_after: Duration | None = None,
        order_by_key: bool = False,
    ) -> None:  # fmt: skip
        """Like Box.consume, with a task for each item, until close or until this task is cancelled.

        A handler's task is cancelled when its Delivery.cancelled is set.
        """
        consumer = Consumer(
            self._core, subscriber, workers, backoff,
            subscription=subscription, queue=queue, filter=filter, lease=lease, max_attempts=max_attempts, drain=drain,
            timeout=timeout, delete_after=delete_after, order_by_key=order_by_key or None,
        )  # fmt: skip
        tasks = Tasks(handler)
        tasks.context.run(_handling.set, (*_handling.get(), self._core))
        ended = tasks.loop.create_future()
        self._consuming.add(ended)
        try:
            await _await(consumer.run(tasks))
        finally:
            self._consuming.discard(ended)
            ended.set_result(None)

    async def set_paused(self, subscription: str, paused: bool) -> None:
        """Like Box.set_paused."""
        await _await(self._core.call("set_paused", True, subscription=subscription, paused=paused))

    async def job(self, id: int | HasID) -> Job:
        """Like Box.job."""
        return await _await(find_job(self._core, id=id_of(id)))

    async def job_by_key(self, queue: str, key: str) -> Job:
        """Like Box.job_by_key."""
        return await _await(find_job(self._core, queue=queue, key=key))

    async def cancel(self, queue: str, key: str) -> int:
        """Like Box.cancel."""
        return await _await(cancel_jobs(self._core, queue, key))

    async def lookup(self, workspace: str, session: str, client_id: str) -> Fate:
        """Like Box.lookup."""
        return await _await(lookup(self._core, workspace, session, client_id))

    async def list_scheduled(self, queue: str | None = None, *, limit: int | None = 100) -> list[Scheduled]:
        """Like Box.list_scheduled."""
        return await _await(list_scheduled(self._core, queue, limit))

    async def unschedule(self, number: int | Item | Scheduled) -> None:
        """Like Box.unschedule."""
        await _await(unschedule(self._core, number))

    async def dead_letters(self, subscription: str, *, limit: int | None = 100) -> list[DeadLetter]:
        """Like Box.dead_letters."""
        return await _await(self._core.dead_letters(subscription, limit))

    async def unpark(self, subscription: str, ids: Iterable[int | HasID] | int | HasID | None = None) -> list[int]:
        """Like Box.unpark."""
        return await _await(self._core.unpark(subscription, ids))

    async def pull(
        self, subscription: str, *, subscriber: str | None = None, wait: Duration = 0
    ) -> AsyncIterator[AsyncMail]:
        """Like Box.pull."""
        closes = self._core.closes if wait else None
        while row := await _await(self._core.next(subscription, subscriber, wait, closes)):
            yield AsyncMail(*_fields(self._core, subscription, subscriber, row))

    async def close(self) -> None:
        """Like Box.close, but also wait until the consumers in this event loop have stored their last results.

        If one of the box's handlers calls this, it does not wait, because the consumer waits for the handler.
        """
        import asyncio  # on demand (PY-1.2)

        loop = asyncio.get_running_loop()
        try:
            await asyncio.sleep(0)  # a consumer whose task was just created must begin, or it would miss the close
        finally:
            consumers = [ended for ended in self._consuming.copy() if ended.get_loop() is loop]
            await asyncio.to_thread(self._core.close)
        if consumers and self._core not in _handling.get():
            await asyncio.wait(consumers)
            await asyncio.to_thread(self._core.end_child)  # the handlers may have started another one

    async def __aenter__(self) -> AsyncBox:
        return self

    async def __aexit__(
        self, kind: type[BaseException] | None, error: BaseException | None, at: TracebackType | None
    ) -> None:
        await self.close()
