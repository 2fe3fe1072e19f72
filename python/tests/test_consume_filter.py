"""A worker keeps to the filter of its subscription."""

from __future__ import annotations

import pathlib

import pytest
from conftest import Command

import tundish


def first_job(box: tundish.Box, expression: str | None) -> object:
    payloads = []

    def handle(job: tundish.Delivery) -> None:
        payloads.append(job.payload)
        box.close()

    box.consume("jobs", handle, queue="q", filter=expression)
    return payloads[0]


# Rules: LIB-2.12
def test_another_filter_is_refused_until_subscribe_stores_it(path: pathlib.Path, command: Command) -> None:
    with tundish.open(path) as box:
        box.publish("q", 1)
        assert first_job(box, ".payload > 0") == 1
        box.publish("q", 2)
        assert first_job(box, ".payload>0") == 2

        box.publish("q", -3)
        with pytest.raises(tundish.Invalid) as refusal:
            first_job(box, ".payload < 0")
        assert "has the filter `.payload > 0`, but this worker has the filter `.payload < 0`" in str(refusal.value)
        assert 'call subscribe, giving "jobs", the subscriber "worker" and filter ".payload < 0"' in str(refusal.value)
        box.subscribe("jobs", subscriber="worker", filter=".payload < 0")
        assert first_job(box, ".payload < 0") == -3

        box.publish("q", 4)
        with pytest.raises(tundish.Invalid, match=r"but this worker has no filter.* subscribe jobs --filter ''$"):
            first_job(box, None)
        command("subscribe", "jobs", "--filter", "")
        assert first_job(box, None) == 4
