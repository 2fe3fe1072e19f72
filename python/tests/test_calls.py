"""What the calls do, also for many threads and tasks."""

from __future__ import annotations

import asyncio
import datetime
import json
import pathlib
import pickle
import random
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from importlib import metadata

import pytest
from conftest import Command

import tundish

pytestmark = pytest.mark.usefixtures("command")


# Rules: PY-2.1, PY-4.1
def test_tour(path: pathlib.Path) -> None:
    with tundish.open(path, name="w") as box:
        first = box.publish("q", {"n": 1}, key="web", dedupe="a")
        assert first == tundish.Item(1) and box.publish("q", 2, dedupe="a") == tundish.Item(1, duplicate=True)
        assert box.publish("q", "later", delay=3600, expires="2h") == tundish.Item(0, scheduled=1)
        (mail,) = box.pull("s")
        assert (mail.id, mail.queue, mail.key, mail.payload) == (1, "q", "web", {"n": 1})
        assert mail.text == '[q#1] web {"n":1}'
        mail.extend("1h")
        mail.nack()
        (again,) = box.pull("s", subscriber="v")
        with pytest.raises(tundish.Leased) as leased:
            mail.ack()
        for error in (leased.value, pickle.loads(pickle.dumps(leased.value))):
            assert error.owner == "v" and error.until and error.until > time.time() and error.code == "claimed"
        again.ack(note="mine")
        assert box.send("v", "hello").id == 2 and box.reply(2, "yes", sender="v").id == 3
        with pytest.raises(tundish.NotFound, match='subscribe, giving "none"'):
            next(box.pull("none"))
        with pytest.raises(tundish.Invalid, match="queue name is empty"):
            box.publish("", 1)


KINDS: list[object] = [
    None, True, 0, -1.5, 0.1, 1e-320, 2**80, "", "é\n\u2028\x00 \U0001f600", [], {}, {"a": [1, {"b": None}]}, [[[[]]]],
]  # fmt: skip
REFUSED: list[object] = [
    float("nan"), [float("inf")], b"bytes", {1, 2}, object(), {(1, 2): 3}, datetime.date(2030, 1, 1), "\ud800",
    10**5000,
]  # fmt: skip


# Rules: PY-2.2
def test_all_kinds_of_json(path: pathlib.Path) -> None:
    with tundish.open(path, name="w") as box:
        for value in KINDS:
            box.publish("q", value)
        for value in REFUSED:
            with pytest.raises(tundish.Invalid, match="the value cannot be JSON: ."):
                box.publish("q", value)
        assert [repr(mail.payload) for mail in box.pull("news")] == [repr(value) for value in KINDS]


# Rules: PY-2.2
def test_deepest_payload(path: pathlib.Path) -> None:
    def nested(levels: int) -> object:
        value: object = []
        for _ in range(levels - 1):
            value = [value]
        return value

    limit = sys.getrecursionlimit()
    with tundish.open(path, name="w") as box:
        with pytest.raises(tundish.Invalid, match="nested deeper than 1000"):  # Python or tundish says so
            box.publish("q", nested(1001))
        sys.setrecursionlimit(100_000)
        try:
            box.publish("q", nested(1000))
            for levels in (1001, 20_000):
                with pytest.raises(tundish.Invalid, match="nested deeper than 1000"):
                    box.publish("q", nested(levels))
        finally:
            sys.setrecursionlimit(limit)
        assert [mail.payload for mail in box.pull("news")] == ["[" * 1000 + "]" * 1000]


# Rules: PY-2.2
def test_largest_payload(path: pathlib.Path) -> None:
    with tundish.open(path, name="w") as box:
        text = "\U0001f600" * ((4 << 20) - 1) + "xx"
        box.publish("q", text)
        assert next(box.pull("s")).payload == text
        for more in ("x", text):
            with pytest.raises(tundish.Invalid, match="16"):
                box.publish("q", text + more)


# Rules: PY-2.3
def test_threads_share_a_box(path: pathlib.Path) -> None:
    with tundish.open(path, name="w") as box, ThreadPoolExecutor(50) as pool:
        waiting = pool.submit(lambda: next(box.pull("s", wait=60)).payload)
        ids = {item.id for item in pool.map(lambda n: box.publish("q", n), range(500))}
        assert len(ids) == 500
        assert sorted([waiting.result(), *(mail.payload for mail in box.pull("s"))]) == list(range(500))


# Rules: PY-2.3
def test_tasks_share_a_box(path: pathlib.Path) -> None:
    async def main() -> None:
        async with tundish.open_async(path, name="w") as box:

            async def first(wait: float) -> object:
                async for mail in box.pull("news", wait=wait):
                    await mail.ack()
                    return mail.payload
                return None

            with pytest.raises(asyncio.TimeoutError):
                await asyncio.wait_for(first(60), 0.1)
            waiting = asyncio.create_task(first(60))
            tasks = [asyncio.create_task(box.publish("q", n)) for n in range(100)]
            await asyncio.sleep(0)
            # On Python 3.15, a task whose answer came at once has finished by now, and cannot be cancelled.
            cancelled = {n for n in random.sample(range(100), 30) if tasks[n].cancel()}
            done = await asyncio.gather(*tasks, return_exceptions=True)
            assert {n for n in range(100) if isinstance(done[n], asyncio.CancelledError)} == cancelled
            got = [await waiting]
            async for mail in box.pull("news"):
                got.append(mail.payload)
            assert len(got) == len(set(got)) and set(got) >= set(range(100)) - cancelled

    asyncio.run(main())


# Rules: PY-5.1
def test_another_program_is_refused(tmp_path: pathlib.Path) -> None:
    other = tmp_path / "tundish"
    other.write_text("#!/bin/sh\necho \"error: unrecognized subcommand 'rpc'\" >&2\nexit 2\n")
    other.chmod(0o755)
    with pytest.raises(tundish.Error, match="unrecognized subcommand"):
        tundish.open(program=str(other)).publish("q", 1)
    with pytest.raises(tundish.Error, match="cannot be started"):
        tundish.open(program=str(tmp_path / "none")).publish("q", 1)
    answer = json.dumps({"jsonrpc": "2.0", "id": None, "error": {"code": -32700, "message": "no message"}})
    other.write_text(f"#!/bin/sh\nread line\necho '{answer}'\ncat\n")
    with pytest.raises(tundish.Error, match="no message"):
        tundish.open(program=str(other)).publish("q", 1)
    answer = json.dumps({"jsonrpc": "2.0", "id": 1, "result": {"version": "99.0"}})
    other.write_text(f"#!/bin/sh\nread line\necho '{answer}'\ncat\n")
    with pytest.raises(tundish.Error, match=f"has version 99.0, and tundish-go has {metadata.version('tundish-go')}"):
        tundish.open(program=str(other)).publish("q", 1)


VERSIONS = [("0.9.0", True), ("0.14.2", True), ("0.15.0", False), ("1.0.0", False)]


# Rules: PY-5.1
@pytest.mark.parametrize(("version", "is_refused"), VERSIONS)
def test_package_without_a_version_refuses_an_old_program(
    tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch, version: str, is_refused: bool
) -> None:
    monkeypatch.setattr("tundish._steps.installed_version", lambda: None)
    answers = [json.dumps({"id": 1, "result": {"version": version}}), json.dumps({"id": 2, "result": {"id": 7}})]
    program = tmp_path / "tundish"
    program.write_text("#!/bin/sh\n" + "".join(f"read line || exit\necho '{answer}'\n" for answer in answers))
    program.chmod(0o755)

    with tundish.open(tmp_path / "t.db", program=str(program)) as box:
        if is_refused:
            with pytest.raises(tundish.Error, match=f"has version {version}, but this package needs 0.15 or newer"):
                box.publish("q", 1)
        else:
            assert box.publish("q", 1).id == 7


# Rules: PY-10.1
def test_publish_needs_no_box(path: pathlib.Path, command: Command) -> None:
    item = tundish.publish("q", {"text": "hello"}, key="chat:7", db=path)
    assert type(item) is int
    assert command("show", str(item), "--jq", '"\\(.key) \\(.payload.text)"') == "chat:7 hello\n"
    with pytest.raises(ValueError, match=r"none\.yml: no such config file"):
        tundish.publish("q", 1, db=path, config=path.with_name("none.yml"))
    with pytest.raises(ValueError, match="queue"):
        tundish.publish("", 1, db=path)


# Rules: MSG-10.1
def test_send_for_later(path: pathlib.Path) -> None:
    with tundish.open(path, name="w") as box:
        assert box.send("v", "later", delay=datetime.timedelta(minutes=20), dedupe="a") == tundish.Item(0, 1)
        assert box.send("v", "later", delay=60, dedupe="a") == tundish.Item(0, 1, duplicate=True)
