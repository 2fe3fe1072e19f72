"""A program asks what became of a job."""

from __future__ import annotations

import asyncio
import pathlib

import pytest

import tundish


# Rules: PY-7.5
def test_job_has_its_state_and_last_error(path: pathlib.Path) -> None:
    def handle(delivery: tundish.Delivery) -> None:
        if delivery.payload == "bad":
            raise tundish.Park("malformed")
        if delivery.payload == "early":
            raise tundish.RetryAfter(3600)
        box.close()

    with tundish.open(path) as box:
        items = box.publish_many("q", ["bad", "early", "good"], key=str)
        assert box.job(1).states == {}
        box.consume("s", handle, queue="q")
        assert [box.job(item.id).states["s"] for item in items] == ["dead", "retrying", "done"]
        assert box.job_by_key("q", "bad").errors == {"s": "tundish.Park: malformed"}
        with pytest.raises(tundish.NotFound):
            box.job(99)


# Rules: PY-7.5
def test_scheduled_job_is_found_by_its_key(path: pathlib.Path) -> None:
    async def ask() -> tundish.Job:
        async with tundish.open_async(path, name="w") as box:
            await box.subscribe("s", queue="q", share="one", consume="on-ack")
            item = await box.publish("q", 7, key="k", delay=3600)
            with pytest.raises(tundish.Invalid, match="by its queue and key"):
                await box.job(item.id)
            return await box.job_by_key("q", "k")

    assert asyncio.run(ask()) == tundish.Job(id=0, queue="q", key="k", payload=7, states={"s": "waiting"}, errors={})


# Rules: PY-7.5
@pytest.mark.parametrize("name", ["billing", "billing.eu"])
def test_job_is_listed_under_a_name_that_also_reads_another_queue(path: pathlib.Path, name: str) -> None:
    def park(delivery: tundish.Delivery) -> None:
        box.close()
        raise tundish.Park("malformed")

    with tundish.open(path) as box:
        for queue in ["orders", "refunds.late"]:
            item = box.publish(queue, 7)
            box.consume(name, park, queue=queue)
            job = box.job(item.id)
            assert (job.states, job.errors) == ({name: "dead"}, {name: "tundish.Park: malformed"})
            assert [failure.subscription for failure in job.history] == [name]


# Rules: PY-7.4, PY-7.5
def test_history_has_the_reasons_of_a_job_that_is_done(path: pathlib.Path) -> None:
    calls = []

    def handle(delivery: tundish.Delivery) -> None:
        calls.append(delivery.attempt)
        if len(calls) == 1:
            raise tundish.RetryAfter(1) from ValueError("quota exceeded")
        box.close()

    with tundish.open(path, name="w") as box:
        box.publish("q", 1)
        box.consume("s", handle, queue="q")
        job = box.job(1)
    (failure,) = job.history
    assert (job.states, job.errors, calls) == ({"s": "done"}, {}, [1, 1])
    assert (failure.kind, failure.error) == ("postponed", "ValueError: quota exceeded: retry after 1 s")
    assert (failure.round, failure.attempt, failure.round_ended) == (1, 1, False)
    assert failure.worker
    assert failure.at.tzinfo is not None
