"""Takes the steps of a call, in a thread or in a task."""

from __future__ import annotations

from collections.abc import Callable

from ._here import thread_id
from ._steps import Core, Steps, T


def _run(core: Core, call: Callable[[Core], Steps[T]]) -> T:
    """Take the steps of a call, and wait in this thread."""
    callers, this_thread = core.here.callers, thread_id()
    if this_thread in callers:
        return _wait(call(core.interrupting()))
    try:
        callers.add(this_thread)
        return _wait(call(core))
    finally:
        callers.discard(this_thread)  # Ctrl-C could interrupt a function in Python before it has done this


def _wait(steps: Steps[T]) -> T:
    try:
        future = next(steps)
        while True:
            try:
                answer = future.wait()
            except BaseException as error:
                future = steps.throw(error)
            else:
                future = steps.send(answer)
    except StopIteration as end:
        done: T = end.value
        return done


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
