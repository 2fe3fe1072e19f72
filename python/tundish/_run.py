"""Takes the steps of a call, in a thread or in a task."""

from __future__ import annotations

import asyncio
from collections.abc import Callable

from ._steps import Core, Steps, T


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
