from __future__ import annotations

import asyncio
import os
from collections.abc import AsyncIterator, Callable, Iterator
from dataclasses import dataclass, field
from types import TracebackType
from typing import Any

from ._steps import Core, Item, Steps, T


def _run(core: Core, call: Callable[[Core], Steps[T]]) -> T:
    """Take the steps of a call, and wait in this thread."""
    if core.here.calling:
        return _wait(call(core.interrupting()))
    try:
        core.here.calling = True
        return _wait(call(core))
    finally:
        core.here.calling = False


def _wait(steps: Steps[T]) -> T:
    try:
        future = next(steps)
        while True:
            try:
                answer = future.result()
            except BaseException as error:
                future = steps.throw(error)
            else:
                future = steps.send(answer)
    except StopIteration as end:
        done: T = end.value
        return done


async def _await(steps: Steps[T]) -> T:
    """Take the steps, and let other tasks run meanwhile."""
    try:
        future = next(steps)
        while True:
            try:
                answer = await asyncio.wrap_future(future)
            except BaseException as error:
                future = steps.throw(error)
            else:
                future = steps.send(answer)
    except StopIteration as end:
        done: T = end.value
        return done


@dataclass(frozen=True)
class _Mail:
    """An item that was delivered.

    payload is the JSON value that was published; one that is nested more than 64 deep, or has a
    number beyond a float, is its JSON text. text is what an agent would read.
    """

    id: int
    queue: str
    key: str | None
    payload: Any
    text: str
    _of: tuple[Core, str, str | None] = field(repr=False, compare=False)

    def _claim(self, core: Core, method: str, again: bool, **more: int | str | None) -> Steps[Any]:
        _, subscription, subscriber = self._of
        return core.call(method, again, ids=[self.id], subscription=subscription, **{"as": subscriber}, **more)


class Mail(_Mail):
    __doc__ = _Mail.__doc__

    def ack(self, note: str | None = None) -> None:
        """Take responsibility for the item. If somebody else has it, that raises Leased."""
        _run(self._of[0], lambda core: self._claim(core, "ack", True, note=note))

    def nack(self, delay: int | str | None = None) -> None:
        """Give a leased item back: others get it at once, or after so many seconds, or "10m"."""
        _run(self._of[0], lambda core: self._claim(core, "nack", False, delay=delay))

    def extend(self, lease: int | str) -> None:
        """Hold a leased item for so many seconds from now on, or for a time such as "1h"."""
        _run(self._of[0], lambda core: self._claim(core, "extend", True, lease=lease))


class AsyncMail(_Mail):
    __doc__ = _Mail.__doc__

    async def ack(self, note: str | None = None) -> None:
        """Do as Mail.ack."""
        await _await(self._claim(self._of[0], "ack", True, note=note))

    async def nack(self, delay: int | str | None = None) -> None:
        """Do as Mail.nack."""
        await _await(self._claim(self._of[0], "nack", False, delay=delay))

    async def extend(self, lease: int | str) -> None:
        """Do as Mail.extend."""
        await _await(self._claim(self._of[0], "extend", True, lease=lease))


def _fields(core: Core, subscription: str, subscriber: str | None, row: dict[str, Any]) -> tuple[Any, ...]:
    return row["item"], row["queue"], row["key"], row["payload"], row["text"], (core, subscription, subscriber)


class Box:
    """An inbox. Threads may share it, and a fork gets a child of its own."""

    def __init__(self, database: str | os.PathLike[str] | None, name: str | None, program: str | None) -> None:
        self._core = Core(database, name, program)

    def publish(
        self, queue: str, payload: Any, *, key: str | None = None, dedupe: str | None = None,
        delay: int | str | None = None, at: str | None = None, expires: int | str | None = None,
    ) -> Item:  # fmt: skip
        """Publish any JSON value of up to 16 MiB. It is on the disk when this returns.

        key is a label for filters, such as "slack:C123". dedupe is an id of yours: if the queue got
        the same one in the last 24 hours, nothing is stored. delay (seconds, or "2h") and at
        ("2030-01-31T09:30:00Z") let the item wait. Nobody gets it after expires, which is either.
        """
        return _run(self._core, lambda core: core.publish(queue, payload, key, dedupe, delay, at, expires))

    def send(self, to: str, text: str, *, sender: str | None = None) -> Item:
        """Send a message to an agent. Its id is what the agent answers to.

        to can also be "a,b" or "@all". The result is then the first agent's message.
        """
        return _run(self._core, lambda core: core.write("send", to=to, text=text, **{"as": sender}))

    def reply(self, id: int, text: str, *, sender: str | None = None) -> Item:
        """Answer the message with an id."""
        return _run(self._core, lambda core: core.write("reply", id=id, text=text, **{"as": sender}))

    def pull(self, subscription: str, *, subscriber: str | None = None, wait: float = 0) -> Iterator[Mail]:
        """Yield new items until none comes for so many whole seconds; math.inf waits for ever.

        `tundish subscribe` makes the subscription, and says who reads it. Each item is fetched when
        the loop asks for it. It counts as delivered then, and does not come again. Only where the
        subscription leases items (`--share one --consume on-ack`), it comes again unless you ack it.
        """
        while row := _run(self._core, lambda core: core.next(subscription, subscriber, wait)):
            yield Mail(*_fields(self._core, subscription, subscriber, row))

    def close(self) -> None:
        """End the child. The next call would start another one."""
        self._core.close()

    def __enter__(self) -> Box:
        return self

    def __exit__(self, kind: type[BaseException] | None, error: BaseException | None, at: TracebackType | None) -> None:
        self.close()


class AsyncBox:
    """An inbox for asyncio. Tasks may share it, and a fork gets a child of its own."""

    def __init__(self, database: str | os.PathLike[str] | None, name: str | None, program: str | None) -> None:
        self._core = Core(database, name, program)

    async def publish(
        self, queue: str, payload: Any, *, key: str | None = None, dedupe: str | None = None,
        delay: int | str | None = None, at: str | None = None, expires: int | str | None = None,
    ) -> Item:  # fmt: skip
        """Do as Box.publish."""
        return await _await(self._core.publish(queue, payload, key, dedupe, delay, at, expires))

    async def send(self, to: str, text: str, *, sender: str | None = None) -> Item:
        """Do as Box.send."""
        return await _await(self._core.write("send", to=to, text=text, **{"as": sender}))

    async def reply(self, id: int, text: str, *, sender: str | None = None) -> Item:
        """Do as Box.reply."""
        return await _await(self._core.write("reply", id=id, text=text, **{"as": sender}))

    async def pull(
        self, subscription: str, *, subscriber: str | None = None, wait: float = 0
    ) -> AsyncIterator[AsyncMail]:
        """Do as Box.pull."""
        while row := await _await(self._core.next(subscription, subscriber, wait)):
            yield AsyncMail(*_fields(self._core, subscription, subscriber, row))

    async def close(self) -> None:
        """Do as Box.close."""
        await asyncio.to_thread(self._core.close)

    async def __aenter__(self) -> AsyncBox:
        return self

    async def __aexit__(
        self, kind: type[BaseException] | None, error: BaseException | None, at: TracebackType | None
    ) -> None:
        await self.close()
