"""A box logs the notes that the commands print, and a consumer logs at the levels of the Go library."""

from __future__ import annotations

import logging
import pathlib

import pytest
from conftest import Command

import tundish


# Rules: PY-2.7
def test_mistyped_names_are_logged(path: pathlib.Path, caplog: pytest.LogCaptureFixture) -> None:
    with tundish.open(path, name="reviewer") as box:
        box.subscribe("billing", queue="orders")
        caplog.clear()
        box.publish("order", 1)
        box.publish_many("ordres", [1, 2])
        box.send("nobody-yet", "hello")
    assert caplog.messages == [
        "no subscription reads the queue order, but one reads orders",
        "no subscription reads the queue ordres, but one reads orders",
        "nobody has read mail as nobody-yet yet; the message waits",
    ]


# Rules: PY-2.7
def test_nack_and_ack_tell_of_a_dead_letter(path: pathlib.Path, caplog: pytest.LogCaptureFixture) -> None:
    with tundish.open(path, name="w") as box:
        box.publish("q", 1)
        box.subscribe("s", queue="q", share="one", consume="on-ack", max_attempts=1)
        mail = next(box.pull("s"))
        mail.nack()
        mail.ack()
    assert caplog.messages == ["item 1 is dead in s: attempt 1 was its last", "item 1 was a dead letter of s"]


# Rules: PY-2.6
def test_new_boxes_do_not_repeat_the_note_about_json_text(path: pathlib.Path, caplog: pytest.LogCaptureFixture) -> None:
    for _ in range(2):
        tundish.publish("twice-encoded", "{}", db=path)
    assert caplog.text.count("json.dumps") == 1


# Rules: CMD-2.12
def test_joining_by_a_change_of_rules_warns(
    path: pathlib.Path, command: Command, caplog: pytest.LogCaptureFixture
) -> None:
    command("subscribe", "red", "--as", "fixer", "--queue", "ci")
    with tundish.open(path, name="admin") as box:
        box.subscribe("red", limit=4, subscriber="fixer")
        assert "admin" not in caplog.text
        box.subscribe("red", limit=5)
    assert "admin is now a subscriber of red, beside fixer" in caplog.text


# Rules: PY-7.12, RPC-6.3
def test_only_the_last_failure_logs_an_error(path: pathlib.Path, caplog: pytest.LogCaptureFixture) -> None:
    def handle(delivery: tundish.Delivery) -> None:
        if delivery.attempt == 2:
            box.close()
        raise TimeoutError

    with tundish.open(path) as box:
        box.publish("q", 1)
        box.consume("jobs", handle, queue="q", max_attempts=2, backoff=[0])
    (error,) = (record for record in caplog.records if record.levelno >= logging.ERROR)
    assert "the item is parked" in error.message and "level=" not in caplog.text
    assert [record.levelno for record in caplog.records if record.exc_info] == [logging.WARNING] * 2 + [logging.ERROR]
    assert "in handle\n    raise TimeoutError" in logging.Formatter().format(error)


# Rules: PY-2.8
@pytest.mark.parametrize("target", ["alert", "pager", "mail:absent"])
def test_log_handler_that_uses_the_box_starts_no_loop(path: pathlib.Path, command: Command, target: str) -> None:
    command("subscribe", "pager", "--as", "fixer", "--queue", "alerts")
    records = []

    class Forwarder(logging.Handler):
        def emit(self, record: logging.LogRecord) -> None:
            records.append(record.getMessage())
            assert len(records) < 5
            if target.startswith("mail:"):
                box.send(target.removeprefix("mail:"), record.getMessage())
            else:
                box.publish(target, record.getMessage())

    forwarder, logger = Forwarder(), logging.getLogger("tundish")
    logger.addHandler(forwarder)
    try:
        with tundish.open(path, name="shop") as box:
            logger.error("the payment has failed")
    finally:
        logger.removeHandler(forwarder)
    assert len(records) == 2, records
