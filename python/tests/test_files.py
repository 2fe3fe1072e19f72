"""What a service learns about the file of its database."""

from __future__ import annotations

import pathlib
import queue
import subprocess
import sys
import threading
from collections.abc import Iterator
from typing import Any

import pytest
from conftest import Command, wait_until

import tundish


@pytest.fixture
def handled(path: pathlib.Path, command: Command) -> Iterator[queue.SimpleQueue[Any]]:
    """The payloads that a worker gets. It has finished one job, and is idle."""
    got: queue.SimpleQueue[Any] = queue.SimpleQueue()
    with tundish.open(path) as box:
        worker = threading.Thread(target=lambda: box.consume("jobs", lambda job: got.put(job.payload), queue="q"))
        worker.start()
        command("publish", "q", "1")
        assert got.get(timeout=60) == 1
        wait_until(lambda: not command("list", "q", "--unacked"))
        yield got
    worker.join()


def backup_with_a_job(path: pathlib.Path, command: Command) -> pathlib.Path:
    """Return a backup that has a job which the database lacks."""
    backup = path.with_name("backup.db")
    command("backup", str(backup))
    tundish.publish("q", "in the backup", db=backup)
    return backup


# Rules: RPC-6.4, CARE-3.1
def test_idle_worker_notices_a_restore(path: pathlib.Path, command: Command, handled: queue.SimpleQueue[Any]) -> None:
    command("restore", str(backup_with_a_job(path, command)), "--yes")
    assert handled.get(timeout=60) == "in the backup"

    command("publish", "q", "2")
    assert handled.get(timeout=60) == 2


# Rules: RPC-6.4, STO-10.1
def test_idle_worker_notices_a_new_file(path: pathlib.Path, command: Command, handled: queue.SimpleQueue[Any]) -> None:
    backup = backup_with_a_job(path, command)
    for suffix in "", "-wal", "-shm":
        pathlib.Path(f"{path}{suffix}").unlink()
    backup.rename(path)
    assert handled.get(timeout=60) == "in the backup"

    command("publish", "q", "2")
    assert handled.get(timeout=60) == 2


SERVICE = """
import sys, tundish
db, config = sys.argv[1:]
try:
    tundish.publish("q", 1, db=db, config=config)
except tundish.Error as error:
    print(error)
"""


# Rules: STO-5.21
def test_publish_to_a_mounted_file_raises(path: pathlib.Path, command: Command) -> None:
    if subprocess.run(["sh", "-c", "unshare -rm true"], capture_output=True).returncode != 0:
        pytest.skip("this user cannot mount files in a namespace")
    mounted = path.with_name("jobs.db")
    mounted.touch()
    config = path.with_name("c.yml")  # in the namespace the user is root, whose own configuration must stay out of this
    config.write_text("format: 1\n")

    mount_and_run = 'mount --bind "$1" "$2" && exec "$3" -c "$4" "$2" "$5"'
    arguments = [str(path), str(mounted), sys.executable, SERVICE, str(config)]
    service = ["unshare", "-rm", "sh", "-c", mount_and_run, "sh", *arguments]
    printed = subprocess.run(service, capture_output=True, text=True, timeout=60, check=True).stdout

    assert 'jobs.db" is mounted without its folder' in printed
