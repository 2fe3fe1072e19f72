"""Consumers, with threads and with tasks."""

from __future__ import annotations

import asyncio
import json
import os
import pathlib
import signal
import subprocess
import threading
from datetime import datetime, timedelta, timezone
from typing import Any

import pytest
from conftest import Command, gone, python, wait_until

import tundish

pytestmark = pytest.mark.usefixtures("command")


def shown(command: Command, item: int) -> Any:
    return json.loads(command("show", str(item), "--json"))


# Rules: PY-7.1, RPC-6.1
def test_workers_run_at_once(path: pathlib.Path, command: Command) -> None:
    together = threading.Barrier(3, timeout=60)
    got: list[tundish.Delivery] = []
    expires = datetime(2090, 1, 1, tzinfo=timezone.utc)

    def handle(delivery: tundish.Delivery) -> None:
        box.publish("out", delivery.payload)  # no lock is held
        together.wait()
        got.append(delivery)
        if len(got) == 6:
            box.close()

    with tundish.open(path) as box:
        box.publish_many("q", range(1, 13), key=str, expires=expires)
        box.consume("even", handle, queue="q", filter=".payload % 2 == 0", workers=3)
    assert sorted(d.payload for d in got) == [2, 4, 6, 8, 10, 12]
    for d in got:
        assert (d.id, d.queue, d.key, d.attempt, d.expires_at) == (d.payload, "q", str(d.id), 1, expires)
        stored = shown(command, d.id)
        assert (stored["created_at"], stored["acks"][0]["owner"]) == (d.created_at.timestamp(), "worker")


# Rules: PY-7.1, RPC-6.1
def test_last_error_is_kept(path: pathlib.Path, command: Command, caplog: pytest.LogCaptureFixture) -> None:
    attempts = []

    def handle(delivery: tundish.Delivery) -> None:
        attempts.append(delivery.attempt)
        if delivery.attempt < 4:
            raise SystemExit
        box.close()
        raise ValueError("no \ud800 good" + "!" * 5000)

    with tundish.open(path) as box:
        box.publish("q", 1)
        box.consume("jobs", handle, queue="q", max_attempts=4, backoff=[timedelta(0)])
    assert attempts == [1, 2, 3, 4]
    assert shown(command, 1)["failures"][0]["error"].startswith("ValueError: no ? good!")
    assert "Traceback" in caplog.text and "the item is parked" in caplog.text


# Rules: PY-7.2, RPC-6.2
@pytest.mark.parametrize("drain", [0, 600])
def test_cancelled_consumer_drains(path: pathlib.Path, command: Command, drain: int) -> None:
    async def main() -> None:
        began, free = asyncio.Event(), asyncio.Event()

        async def handle(_: tundish.Delivery) -> None:
            began.set()
            await free.wait()

        async with tundish.open_async(path, name="w") as box:
            await box.publish_many("q", [1, 2])
            consumer = asyncio.create_task(box.consume("s", handle, drain=drain))
            await began.wait()
            consumer.cancel()
            await box.subscribe("s", subscriber="next")
            if drain:
                assert not consumer.done()
                free.set()
            with pytest.raises(asyncio.CancelledError):
                await consumer
            left = [(mail.id, mail.attempt) async for mail in box.pull("s", subscriber="next")]
            assert left == ([(2, 1)] if drain else [(1, 1), (2, 1)])

    asyncio.run(main())
    assert bool(shown(command, 1).get("acks")) == bool(drain)


# Rules: PY-7.3, RPC-6.2
@pytest.mark.parametrize("how", [signal.SIGTERM, signal.SIGKILL])
def test_child_is_replaced(tmp_path: pathlib.Path, path: pathlib.Path, command: Command, how: int) -> None:
    """After SIGTERM, as a service manager sends it to all processes, the result is still stored."""
    program, pids, cancelled = tmp_path / "program", [], []
    program.write_text(f'#!/bin/sh\necho $$ >"{tmp_path}/pid"\nexec "$TUNDISH_PROGRAM" "$@"\n')
    program.chmod(0o755)

    def handle(delivery: tundish.Delivery) -> None:
        pids.append(int((tmp_path / "pid").read_text()))
        if delivery.id == 1:
            os.kill(pids[0], how)
            cancelled.append(delivery.cancelled.wait(60))
        else:
            box.close()

    with tundish.open(path, program=str(program)) as box:
        box.publish_many("q", [1, 2])
        box.consume("s", handle, drain=0)
    assert cancelled == [True] and len(set(pids)) == 2 and all(map(gone, pids))
    assert [bool(shown(command, item).get("acks")) for item in (1, 2)] == [how == signal.SIGTERM, True]


# Rules: PY-7.3, RPC-6.2
def test_killed_worker_frees_its_item(path: pathlib.Path, command: Command) -> None:
    python("box.publish('q', 1)\nbox.consume('s', lambda _: os.kill(os.getpid(), signal.SIGKILL), backoff=[0])", path)
    wait_until(lambda: "failures" in shown(command, 1))
    with tundish.open(path, name="v") as box:
        assert [mail.attempt for mail in box.pull("s")] == [2]


@pytest.mark.parametrize(("arguments", "text"), [
    ({"subscription": "news"}, "does not lease"),
    ({"subscription": "none"}, "no subscription"),
    ({"filter": "true"}, "need queue"),
    ({"queue": "q", "lease": 1}, "3s or more"),
    ({"workers": 0}, "0 workers"),
    ({"backoff": 5}, "not a list"),
    ({"backoff": [-1]}, "out of range"),
    ({"handler": asyncio.sleep}, "open_async"),
])  # fmt: skip
def test_refused(path: pathlib.Path, arguments: dict[str, Any], text: str) -> None:
    with tundish.open(path) as box, pytest.raises(tundish.Error, match=text):
        box.consume(**{"subscription": "s", "handler": print, **arguments})


# Rules: PY-7.1
def test_expiry_beyond_datetime(tmp_path: pathlib.Path, path: pathlib.Path) -> None:
    """A Go program or an import can store such a time."""
    with tundish.open(path) as box:
        box.publish("q", 1, expires="@4000000000")
    program, export, copy = os.environ["TUNDISH_PROGRAM"], tmp_path / "export", tmp_path / "copy.db"
    lines = subprocess.check_output([program, "export", "--db", path])
    export.write_bytes(lines.replace(b"4000000000", b"4000000000000"))
    subprocess.check_call([program, "import", export, "--db", copy])
    got = []

    def handle(delivery: tundish.Delivery) -> None:
        got.append(delivery.expires_at)
        box.close()

    with tundish.open(copy) as box:
        box.consume("s", handle)
    assert got == [datetime(9999, 12, 31, tzinfo=timezone.utc)]


# Rules: PY-7.4, RPC-6.1
def test_handler_parks_and_postpones(path: pathlib.Path) -> None:
    seen = []

    def handle(delivery: tundish.Delivery) -> None:
        seen.append((delivery.id, delivery.attempt))
        if delivery.payload == "bad":
            raise tundish.Park("malformed")
        if seen.count((4, 1)) == 1:
            raise tundish.RetryAfter(timedelta(0))
        box.close()

    with tundish.open(path) as box:
        box.publish_many("q", ["bad", "bad", "bad", "early"], key="k")
        box.consume("s", handle, queue="q")
        assert seen == [(1, 1), (2, 1), (3, 1), (4, 1), (4, 1)]
        newest = tundish.DeadLetter(id=3, queue="q", key="k", payload="bad", error="tundish.Park: malformed")
        assert box.dead_letters("s", limit=1) == [newest]
        assert (box.unpark("s", []), box.unpark("s", [2])) == ([], [2])
        with pytest.raises(tundish.NotFound):
            box.unpark("s", [1, 2])

    async def unpark_the_rest() -> None:
        async with tundish.open_async(path) as box:
            assert [dead.id for dead in await box.dead_letters("s", limit=None)] == [1, 3]
            assert (await box.unpark("s"), await box.dead_letters("s")) == ([1, 3], [])

    asyncio.run(unpark_the_rest())


# Rules: LIB-2.10
def test_dead_letters_of_a_second_queue_are_found_under_the_workers_name(path: pathlib.Path) -> None:
    for queue in ["invoices", "refunds"]:
        with tundish.open(path) as box:

            def park(job: tundish.Delivery, box: tundish.Box = box) -> None:
                box.close()
                raise tundish.Park(job.queue)

            box.publish(queue, {})
            box.consume("billing", park, queue=queue)
    with tundish.open(path) as box:
        errors = [dead.error for dead in box.dead_letters("billing")]
        assert errors == ["tundish.Park: invoices", "tundish.Park: refunds"]
        assert (box.unpark("billing", [2]), box.unpark("billing")) == ([2], [1])


# Rules: LIB-2.4
def test_job_that_kills_its_worker_uses_an_attempt(path: pathlib.Path, command: Command) -> None:
    kill = "lambda _: os.kill(os.getpid(), signal.SIGKILL)"
    python(f"box.publish('q', 1)\nbox.consume('s', {kill}, queue='q', max_attempts=1, drain=0)", path)
    wait_until(lambda: command("list", "q", "--parked", "--subscription", "s") != "")
