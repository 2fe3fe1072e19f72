"""Runs the handlers of a consumer, in threads or in tasks."""

from __future__ import annotations

import contextlib
import contextvars
import inspect
import queue
import threading
from collections.abc import Awaitable, Callable
from dataclasses import dataclass, field
from datetime import datetime
from typing import Any

from ._errors import Invalid
from ._values import Duration, whole_seconds


@dataclass(frozen=True, kw_only=True)
class Delivery:
    """One attempt at an item. After a crash, a handler may get the same item again.

    payload is as in Mail. Times are in UTC, and attempt counts from 1. cancelled is set when the
    handler should give up by raising: its lease is lost, or its timeout or the time to drain is over.
    """

    id: int
    queue: str
    key: str | None = None
    payload: Any
    created_at: datetime
    expires_at: datetime | None = None
    attempt: int = 1
    cancelled: threading.Event = field(default_factory=threading.Event, repr=False, compare=False)


@dataclass(frozen=True, kw_only=True)
class DeadLetter:
    """A parked item. error is the last one that was stored, if any."""

    id: int
    queue: str
    key: str | None
    payload: Any
    error: str | None


class Park(Exception):
    """A handler raises this to park its item at once, because no attempt can succeed."""


class RetryAfter(Exception):
    """A handler raises this to get its item again after delay, never sooner. The attempt does not count.

    If it is raised from another exception, the job's history keeps that as the reason.
    """

    def __init__(self, delay: Duration) -> None:
        super().__init__(delay)
        self._seconds = max(1, whole_seconds(delay))


@dataclass(eq=False)
class Job:
    delivery: Delivery
    finish: Callable[[BaseException | None], None]


def _refuse_generator_function(handler: object) -> None:
    if inspect.isgeneratorfunction(handler) or inspect.isasyncgenfunction(handler):
        raise Invalid(f"the handler {handler!r} contains yield, so it would never run; remove the yield", "invalid")


def _require_finished(result: object, remedy_for_coroutine: str) -> None:
    """Fail the attempt if a handler has returned work that nobody will run, so that its job is not acked (PY-7.14)."""
    if inspect.iscoroutine(result):
        result.close()
        raise TypeError(f"the handler returned a coroutine; {remedy_for_coroutine}")
    if inspect.isgenerator(result) or inspect.isasyncgen(result):
        raise TypeError("the handler returned a generator, which nobody runs; loop over it in the handler")


class Threads:
    """Calls a function. The threads last, so that each can keep a connection of its own.

    A ThreadPoolExecutor would refuse work after the main thread has returned, and would hold up
    the exit after a second Ctrl-C.
    """

    def __init__(self, handler: Callable[[Delivery], object], workers: int) -> None:
        if not callable(handler) or inspect.iscoroutinefunction(handler):
            raise Invalid(f"the handler {handler!r} is not a plain function; for async def, use open_async", "invalid")
        _refuse_generator_function(handler)
        self.handler, self.workers = handler, workers
        self.jobs: queue.SimpleQueue[Job | None] = queue.SimpleQueue()

    def __enter__(self) -> Threads:
        for _ in range(self.workers):
            threading.Thread(target=contextvars.copy_context().run, args=(self._work,), daemon=True).start()
        return self

    def __exit__(self, *exception: object) -> None:
        for _ in range(self.workers):
            self.jobs.put(None)

    def start(self, job: Job) -> None:
        self.jobs.put(job)

    def cancel(self, job: Job) -> None:
        job.delivery.cancelled.set()

    def _work(self) -> None:
        while job := self.jobs.get():
            try:
                _require_finished(self.handler(job.delivery), "use open_async")
            except BaseException as error:
                job.finish(error)
            else:
                job.finish(None)


class Tasks:
    """Awaits a function in the running loop. Any thread may start and cancel jobs."""

    def __init__(self, handler: Callable[[Delivery], Awaitable[object]]) -> None:
        import asyncio  # on demand (PY-1.2)

        if not callable(handler):
            raise Invalid(f"the handler {handler!r} is not a function; pass it without calling it", "invalid")
        _refuse_generator_function(handler)
        self.handler = handler
        self.loop, self.context = asyncio.get_running_loop(), contextvars.copy_context()
        self.tasks: dict[Job, asyncio.Task[None]] = {}

    def start(self, job: Job) -> None:
        try:
            self.loop.call_soon_threadsafe(self._start, job, context=self.context)
        except RuntimeError as closed:
            job.finish(closed)

    def cancel(self, job: Job) -> None:
        job.delivery.cancelled.set()
        with contextlib.suppress(RuntimeError):  # the loop is closed
            self.loop.call_soon_threadsafe(self._cancel, job)

    def _start(self, job: Job) -> None:
        import asyncio  # on demand (PY-1.2)

        async def handle() -> None:
            result: object = self.handler(job.delivery)
            if inspect.isawaitable(result):  # else it has done its work, which must not be repeated
                result = await result
            _require_finished(result, "await it")

        def finish(task: asyncio.Task[None]) -> None:
            del self.tasks[job]
            job.finish(asyncio.CancelledError() if task.cancelled() else task.exception())

        self.tasks[job] = self.loop.create_task(handle())
        self.tasks[job].add_done_callback(finish)

    def _cancel(self, job: Job) -> None:
        if task := self.tasks.get(job):
            task.cancel()
