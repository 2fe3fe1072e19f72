"""Connects handlers to a consumer in the program, which leases, renews, acks and retries."""

from __future__ import annotations

import time
from collections.abc import Sequence
from datetime import datetime, timedelta, timezone
from typing import Any

from ._child import Child
from ._errors import Error, Gone, Invalid
from ._future import Future
from ._handlers import Delivery, Job, Tasks, Threads
from ._notes import attempt_in, log, pass_on
from ._outcomes import is_failure, result_of
from ._steps import TRIES, Core, Steps, check
from ._values import parameters, whole_seconds

SETTLED = 10  # seconds after which the end of a child is not a failure to start
LAST_DAY = datetime(9999, 12, 31, tzinfo=timezone.utc)  # of a datetime; the program can store later times


class Consumer:
    """One call of consume. It has a child of its own, so that it can drain after the box was closed."""

    def __init__(
        self, core: Core, subscriber: str | None, workers: int, backoff: Sequence[float | timedelta], **params: Any
    ) -> None:
        if workers < 1:
            raise Invalid(f"a consumer cannot have {workers} workers; use 1 or more", "invalid")
        if not isinstance(backoff, Sequence) or any(isinstance(pause, str) for pause in backoff):
            raise Invalid(f"backoff {backoff!r} is not a list of seconds or timedeltas, such as [1, 60]", "invalid")
        pauses = [whole_seconds(pause) for pause in backoff]
        self.params = parameters(workers=workers, backoff=pauses, **{"as": subscriber}, **params)
        self.core, self.closes = core, core.closes

    def run(self, handlers: Threads | Tasks) -> Steps[None]:
        """Consume until the box is closed. A child that ends before is replaced."""
        failures = 0
        while not self.core.closed_since(self.closes):
            began = time.monotonic()
            try:
                yield from self._serve(Connection(self.core.start(), handlers))
                return
            except Gone as gone:
                failures = failures + 1 if time.monotonic() - began < SETTLED else 1
                text = f"the program {self.core.program} ended, and items may be handled again: {gone}"
                if failures == TRIES:
                    raise Error(text, "unknown") from None
                if gone.begun:
                    log.warning("%s", text)

    def _serve(self, connection: Connection) -> Steps[None]:
        child = connection.child
        try:
            self.core.on_close.add(connection.stop)
            check((yield child.call(Future(), "version", {})), self.core.program)
            child.call(connection.call, "consume", self.params)
            if self.core.closed_since(self.closes):
                connection.stop()
            yield connection.call
            if not child.closed:  # as it is when Python exits
                raise Gone("it was told to stop", False)
        except GeneratorExit:
            raise
        except BaseException:  # also Ctrl-C, or the task was cancelled; a second one ends the drain
            yield from connection.drain()
            raise
        finally:
            self.core.on_close.discard(connection.stop)
            connection.cancel_jobs()
            child.close(wait=False)


class Connection:
    """A child that consumes, and its open jobs."""

    def __init__(self, child: Child, handlers: Threads | Tasks) -> None:
        self.child, self.handlers = child, handlers
        self.call: Future[Any] = Future()
        self.jobs: dict[int, tuple[Job, Future[None]]] = {}
        self.failures: dict[tuple[int, int], BaseException] = {}  # by item and attempt, until the child logs them
        child.notified = self._notified
        child.noted = self._noted

    def stop(self) -> None:
        """Take no more items. A signal handler may call this."""
        self.child.cancel(self.call)

    def drain(self) -> Steps[None]:
        """Stop, and wait until no handler runs and the child has ended."""
        if self.call in self.child.calls.copy().values():
            self.stop()
            try:
                yield self.call
            except (Error, Gone) as error:
                log.warning("the consumer did not stop cleanly: %s", error)
        self.child.close(wait=False)
        yield self.child.exited
        self.cancel_jobs()
        for _, finished in self.jobs.copy().values():
            yield finished

    def cancel_jobs(self) -> None:
        for job, _ in self.jobs.copy().values():
            self.handlers.cancel(job)

    def _notified(self, method: str, row: dict[str, Any]) -> None:
        if method == "handle":
            number = row["job"]
            job = Job(_delivery(row), lambda error: self._finish(number, error))
            finished: Future[None] = Future()
            self.jobs[number] = job, finished
            self.handlers.start(job)
        elif method == "abort" and (found := self.jobs.get(row["job"])):
            self.handlers.cancel(found[0])

    def _noted(self, line: str) -> None:
        attempt = attempt_in(line)
        pass_on(line, self.failures.pop(attempt, None) if attempt else None)

    def _finish(self, number: int, error: BaseException | None) -> None:
        job, finished = self.jobs.pop(number)
        if error is not None and is_failure(error):
            # Only the program knows whether this attempt was the last. It logs an error then.
            self.failures[job.delivery.id, job.delivery.attempt] = error
            log.warning("the handler failed on item %d", job.delivery.id, exc_info=error)
        self.child.tell("finish", {"job": number, **result_of(error)})
        finished.set_result(None)


def _delivery(row: dict[str, Any]) -> Delivery:
    return Delivery(
        id=row["item"], queue=row["queue"], key=row.get("key"), payload=row["payload"], attempt=row["attempt"],
        created_at=_time(row["created_at"]), expires_at=_time(row["expires_at"]) if "expires_at" in row else None,
    )  # fmt: skip


def _time(seconds: int) -> datetime:
    return datetime.fromtimestamp(seconds, timezone.utc) if seconds < LAST_DAY.timestamp() else LAST_DAY
