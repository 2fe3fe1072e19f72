"""What becomes of a job whose handler yields, or raises a chained exception or an exception group."""

from __future__ import annotations

import asyncio
import builtins
import itertools
import pathlib
import sys
from collections.abc import AsyncIterator, Callable, Iterator
from typing import Any

import pytest

import tundish
from tundish import Park, RetryAfter
from tundish._outcomes import is_failure, result_of

needs_groups = pytest.mark.skipif(sys.version_info < (3, 11), reason="needs exception groups")


def yields(_: object) -> Iterator[int]:
    yield 1


async def yields_async(_: object) -> AsyncIterator[int]:
    yield 1


async def returns_list(_: object) -> list[int]:
    return [1]


def errors_after_one_attempt(path: pathlib.Path, work: Callable[[tundish.Delivery], Any], mode: str) -> list[str]:
    """Run one job with a handler that returns the result of work, and return the errors of the dead letters."""

    def in_thread(job: tundish.Delivery) -> object:
        box.close()
        return work(job)

    async def in_task() -> None:
        async def handle(job: tundish.Delivery) -> object:
            await async_box.close()
            return await work(job) if mode == "awaited" else work(job)

        async with tundish.open_async(path) as async_box:
            await async_box.consume("jobs", handle, queue="q", max_attempts=1)

    with tundish.open(path) as box:
        box.publish("q", 1)
        if mode == "thread":
            box.consume("jobs", in_thread, queue="q", max_attempts=1)
        else:
            asyncio.run(in_task())
        errors = [str(letter.error) for letter in box.dead_letters("jobs")]
        assert box.job(1).states == {"jobs": "dead" if errors else "done"}
        return errors


# Rules: PY-7.14
@pytest.mark.parametrize("handler", [yields, yields_async])
def test_handler_with_yield_is_refused(path: pathlib.Path, handler: Any) -> None:
    with pytest.raises(tundish.Invalid, match="contains yield"):
        tundish.open(path).consume("jobs", handler)
    with pytest.raises(tundish.Invalid, match="contains yield"):
        asyncio.run(tundish.open_async(path).consume("jobs", handler))


UNFINISHED_WORK = [(yields, "generator"), (yields_async, "generator"), (returns_list, "coroutine")]


# Rules: PY-7.14
@pytest.mark.parametrize("mode", ["thread", "task"])
@pytest.mark.parametrize(("work", "kind"), UNFINISHED_WORK)
def test_returned_work_fails_the_attempt(path: pathlib.Path, mode: str, work: Any, kind: str) -> None:
    (error,) = errors_after_one_attempt(path, work, mode)
    assert f"the handler returned a {kind}" in error


# Rules: PY-7.14
@pytest.mark.parametrize("mode", ["thread", "task"])
def test_other_results_ack_the_job(path: pathlib.Path, mode: str) -> None:
    assert errors_after_one_attempt(path, lambda _: iter([1]), mode) == []


def group(errors: list[Any]) -> Any:
    """Turn nested lists into nested groups."""
    return vars(builtins)["BaseExceptionGroup"]("tasks", [group(e) if isinstance(e, list) else e for e in errors])


GROUPS = [
    ([RetryAfter(5), [[RetryAfter(600)], RetryAfter(7)]], {"retry_after": "600s"}, False),
    ([Park("a"), [Park("b")]], {"error": "tundish.Park: a; tundish.Park: b", "park": True}, False),
    ([Park("a"), RetryAfter(5)], {"error": "tundish.Park: a; tundish.RetryAfter: 5", "park": False}, True),
    ([RetryAfter(5), OSError("a")], {"error": "tundish.RetryAfter: 5; OSError: a", "park": False}, True),
    ([OSError("a"), OSError("a")], {"error": "OSError: a", "park": False}, True),
]


# Rules: PY-7.13
@needs_groups
@pytest.mark.parametrize(("errors", "result", "is_logged"), GROUPS)
def test_group_is_judged_by_its_leaves(errors: list[Any], result: dict[str, Any], is_logged: bool) -> None:
    assert (result_of(group(errors)), is_failure(group(errors))) == (result, is_logged)


# Rules: PY-7.13
@needs_groups
def test_dead_letter_has_the_error_inside_a_task_group(path: pathlib.Path) -> None:
    async def load() -> None:
        raise LookupError("no such customer")

    async def work(_: object) -> None:
        async with vars(asyncio)["TaskGroup"]() as tasks:
            tasks.create_task(load())

    assert errors_after_one_attempt(path, work, "awaited") == ["LookupError: no such customer"]


def chain(*errors: BaseException) -> BaseException:
    """Make each error the cause of the one before it, and return the first."""
    for error, cause in itertools.pairwise(errors):
        error.__cause__ = cause
    return errors[0]


# Rules: PY-7.4
@pytest.mark.parametrize("kind", [Park, RuntimeError])
def test_dead_letter_has_the_cause_of_its_error(path: pathlib.Path, kind: type[Exception]) -> None:
    def work(_: object) -> None:
        try:
            raise LookupError("no such customer")
        except LookupError as error:
            raise kind("cannot bill") from error

    (error,) = errors_after_one_attempt(path, work, "thread")
    assert error.endswith(f"{kind.__name__}: cannot bill; caused by LookupError: no such customer")


# Rules: PY-7.4
def test_causes_are_listed_outermost_first() -> None:
    expected = "OSError: a; caused by ValueError: b"
    assert result_of(chain(OSError("a"), ValueError("b")))["error"] == expected
    assert result_of(chain(RetryAfter(5), OSError("a"), ValueError("b")))["error"] == expected

    circular = OSError("a")
    assert result_of(chain(circular, ValueError("b"), circular))["error"] == expected


# Rules: PY-7.4
def test_exception_that_was_only_being_handled_is_not_a_cause() -> None:
    error = OSError("a")
    error.__context__ = ValueError("b")
    assert result_of(error)["error"] == "OSError: a"


# Rules: PY-7.4, PY-7.13
@needs_groups
def test_cause_that_is_a_group_is_described_by_its_leaves() -> None:
    error = chain(Park("a"), group([OSError("b"), [chain(OSError("c"), ValueError("d"))]]))
    expected = "tundish.Park: a; caused by OSError: b; OSError: c; caused by ValueError: d"
    assert result_of(error) == {"error": expected, "park": True}


# Rules: PY-7.4, PY-7.13
@needs_groups
def test_group_keeps_its_own_cause() -> None:
    error = chain(group([OSError("a")]), ValueError("b"))
    assert result_of(error)["error"] == "OSError: a; caused by ValueError: b"
