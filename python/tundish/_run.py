"""Takes the steps of a call, in a thread or in a task."""

from __future__ import annotations

import threading
from collections.abc import Callable
from concurrent.futures import Future

from ._steps import Core, Steps, T

# Python runs a signal's handler only while the main thread is awake. A signal that comes just before a wait, or that
# reaches another thread, does not wake it. So the main thread waits for at most this many seconds at a time.
_SIGNAL_DELAY = 1.0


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
                answer = _result(future)
            except BaseException as error:
                future = steps.throw(error)
            else:
                future = steps.send(answer)
    except StopIteration as end:
        done: T = end.value
        return done


def _result(future: Future[T]) -> T:
    """Wait for a result, and miss no signal meanwhile."""
    if threading.current_thread() is threading.main_thread():
        # The timeout of Future.result would not do: its TimeoutError looks like one that a signal's handler raises.
        pending = threading.Lock()
        pending.acquire()
        future.add_done_callback(lambda _: pending.release())
        while not future.done():
            pending.acquire(timeout=_SIGNAL_DELAY)
    return future.result()


async def _await(steps: Steps[T]) -> T:
    """Take the steps, and let other tasks run meanwhile."""
    import asyncio  # on demand (PY-1.2)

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
