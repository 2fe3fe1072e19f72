"""The calls that a newcomer tries first work, or say what does."""

from __future__ import annotations

import asyncio
import json
import pathlib

import pytest
from conftest import Command

import tundish


# Rules: PY-2.5
def test_calls_take_each_others_words(path: pathlib.Path) -> None:
    assert tundish.publish("q", 1, database=path, dedupe="a") == tundish.publish("q", 1, db=path, dedupe="a")
    with pytest.raises(tundish.Invalid, match="both"):
        tundish.open(path, db=path)
    with tundish.Box(path) as box:
        box.subscribe("s", queue="q", share="one", consume="on-ack", max_attempts=1)
        next(box.pull("s")).nack()
        assert box.unpark("s", box.dead_letters("s")) == [1]
        later = box.publish("q", 2, delay=3600)
        with pytest.raises(tundish.Invalid, match="job_by_key"):
            box.job(later)
        box.unschedule(later)
        assert box.list_scheduled() == []

    async def find() -> tundish.Job:
        async with tundish.open_async(db=path) as box:
            return await box.job(await box.publish("q", 7))

    assert asyncio.run(find()).payload == 7


# Rules: CMD-2.7, CMD-2.10
def test_one_rule_changes_alone(path: pathlib.Path, command: Command, caplog: pytest.LogCaptureFixture) -> None:
    with tundish.open(path, name="w") as box:
        box.subscribe("s", limit=2)
        assert "stays" not in caplog.text
        box.subscribe("s", limit=0)
    assert '"limit":2,"consume":"on_ack","share":"one"' in command("subscribe", "s", "--as", "w")
    assert "limit stays as it was" in caplog.text


# Rules: CMD-2.15, CMD-2.16
def test_subscribe_keeps_a_workers_filter(
    path: pathlib.Path, command: Command, caplog: pytest.LogCaptureFixture
) -> None:
    with tundish.open(path) as box:
        box.publish("notices", 1)
        box.consume("mailer", lambda job: box.close(), queue="notices", filter=".payload > 0")
    with tundish.open(path, name="worker") as box:
        box.subscribe("mailer", queue="notices")
    assert '"filter":".payload > 0"' in command("subscribe", "mailer", "--as", "worker")
    assert f"{path} subscribe mailer --filter ''" in caplog.text


# Rules: PY-2.6
def test_encoded_json_gets_one_warning(path: pathlib.Path, caplog: pytest.LogCaptureFixture) -> None:
    with tundish.open(path) as box:
        box.publish("encoded", "[draft] Fix it")
        assert not caplog.messages
        box.publish_many("encoded", [json.dumps([1])])
        assert box.job(box.publish("encoded", json.dumps({}))).payload == "{}"
    assert caplog.text.count("json.dumps") == 1


# Rules: PY-2.5
def test_wait_can_be_text_and_a_filter_must_be(path: pathlib.Path, command: Command) -> None:
    with tundish.open(path, name="w") as box:
        box.publish("q", 1, delay="1s")
        assert next(box.pull("news", wait="1m")).payload == 1
        with pytest.raises(tundish.Invalid, match="not a duration"):
            next(box.pull("news", wait="soon"))
        with pytest.raises(tundish.Invalid, match="jq expression"):
            box.subscribe("s", filter=bool)  # type: ignore[arg-type]


def test_a_missing_method_names_the_one_to_call(path: pathlib.Path) -> None:
    for box in tundish.open(path), tundish.open_async(path):
        for name, want in (
            ("ack", "pull yields"),
            ("enqueue", "call publish"),
            ("task", "call consume"),
            ("other", "no attribute 'other'; a box's main calls are publish"),
            ("_other", "no attribute '_other'$"),
        ):
            with pytest.raises(AttributeError, match=want):
                getattr(box, name)


def test_a_missing_function_leads_to_open() -> None:
    with pytest.raises(AttributeError, match=r"no attribute 'connect'; tundish.open\(\) returns a box"):
        tundish.connect()  # type: ignore[attr-defined]
    assert not hasattr(tundish, "__wrapped__")


# Rules: VIEW-2.4
def test_mail_says_whether_its_text_is_truncated(path: pathlib.Path) -> None:
    with tundish.open(path, name="w") as box:
        box.subscribe("s", queue="q")
        box.publish("q", "x" * 100_000)
        box.publish("q", "y")
        large, small = box.pull("s")
    assert (large.truncated, small.truncated) == (True, False)
    assert len(large.payload) == 100_000


# Rules: SURE-7.1
def test_refusals_name_no_flag(path: pathlib.Path) -> None:
    for database in "", ":memory:", "~":
        with pytest.raises(tundish.Error, match=r"the database's path .*name a file"):
            tundish.publish("q", 1, db=database)
    with tundish.open(path) as box:
        box.subscribe("s", queue="q", share="one", consume="on-ack")
        with pytest.raises(tundish.NotFound, match="; dead_letters lists"):
            box.unpark("s", box.publish("q", 1))
        with pytest.raises(tundish.NotFound, match="; tundish subscriptions lists"):
            box.dead_letters("other")
