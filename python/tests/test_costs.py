"""What the common calls cost, in counts that do not depend on the machine's speed."""

from __future__ import annotations

import collections
import json
import os
import pathlib
import re
import shutil
import statistics
import subprocess
import sys
from typing import Any

import pytest
import tundish
from conftest import Command, payloads
from tundish._pipe import Pipe
from tundish._steps import LARGE_BATCH


class Traffic:
    """What Python has written to its children."""

    def __init__(self) -> None:
        self.offered: list[dict[str, Any]] = []  # the requests that their callers have begun to write
        self.other_writes = 0  # by a writing thread, or to wake one


@pytest.fixture
def traffic(monkeypatch: pytest.MonkeyPatch) -> Traffic:
    seen, offer, write = Traffic(), Pipe.offer, Pipe.write

    def record_offer(pipe: Pipe, data: bytes, writes: list[int]) -> None:
        seen.offered.append(json.loads(data))
        offer(pipe, data, writes)

    def record_write(pipe: Pipe, data: bytes | memoryview) -> int:
        seen.other_writes += 1
        return write(pipe, data)

    monkeypatch.setattr(Pipe, "offer", record_offer)
    monkeypatch.setattr(Pipe, "write", record_write)
    return seen


# Rules: PY-1.2
def test_first_publish_imports_no_slow_module(path: pathlib.Path) -> None:
    code = """
import sys
before = set(sys.modules)
import tundish
with tundish.open(sys.argv[1]) as box:
    box.publish("q", 1)
print(sorted({"asyncio", "importlib.metadata"} & set(sys.modules) - before))
"""
    assert subprocess.check_output([sys.executable, "-c", code, path], text=True, timeout=60) == "[]\n"


# Rules: PY-3.9
@pytest.mark.parametrize("size", [200, 10_000])
def test_publish_is_one_write_by_its_caller(path: pathlib.Path, traffic: Traffic, size: int) -> None:
    with tundish.open(path) as box:
        for _ in range(20):
            box.publish("q", "x" * size)
        methods = collections.Counter(request["method"] for request in traffic.offered)
        assert (methods, traffic.other_writes) == ({"version": 1, "publish": 20}, 0)


# Rules: PY-3.9, RPC-6.5
def test_job_is_one_write_without_an_answer(path: pathlib.Path, command: Command, traffic: Traffic) -> None:
    other_writes = []

    def handle(job: tundish.Delivery) -> None:
        other_writes.append(traffic.other_writes)
        if len(other_writes) == 20:
            box.close()

    with tundish.open(path, name="w") as box:
        items = box.publish_many("q", range(20))
        box.consume("s", handle)
        assert other_writes == [0] * 20
        assert {box.job(item).states["s"] for item in items} == {"done"}

    results = [request for request in traffic.offered if request["method"] == "finish"]
    assert len(results) >= 19  # the last may wait behind the request to stop
    assert not any("id" in request for request in results)


BATCHES = [
    (LARGE_BATCH, {}, 1),
    (LARGE_BATCH, {"key": str, "expires": 600, "delay": 0}, 1),
    (LARGE_BATCH - 1, {}, LARGE_BATCH - 1),
    (LARGE_BATCH, {"delay": 600}, LARGE_BATCH),
    (LARGE_BATCH, {"at": "@4000000000"}, LARGE_BATCH),
    (LARGE_BATCH, {"dedupe": lambda value: "own" if value == 7 else None}, LARGE_BATCH),
]


# Rules: PY-8.6
@pytest.mark.parametrize(("size", "options", "dedupe_ids"), BATCHES)
def test_large_batch_has_one_dedupe_id(
    path: pathlib.Path, traffic: Traffic, size: int, options: dict[str, Any], dedupe_ids: int
) -> None:
    with tundish.open(path) as box:
        items = box.publish_many("q", range(size), **options)
    assert [item.id or item.scheduled for item in items] == list(range(1, size + 1))
    assert json.dumps(traffic.offered[-1]).count('"dedupe"') == dedupe_ids


# Rules: PY-3.4, PY-8.6
@pytest.mark.parametrize("lost", ["request", "answer"])
def test_large_batch_is_stored_once_if_its_child_is_killed(
    tmp_path: pathlib.Path, path: pathlib.Path, command: Command, lost: str
) -> None:
    pipeline = {
        "request": '{ read -r version; echo "$version"; read -r batch; kill -9 0; } | "$TUNDISH_PROGRAM" "$@"',
        "answer": '"$TUNDISH_PROGRAM" "$@" | { read -r version; echo "$version"; read -r answer; kill -9 0; }',
    }[lost]
    marker, program = tmp_path / "lose", tmp_path / "program"
    marker.touch()
    regular = 'exec "$TUNDISH_PROGRAM" "$@"'
    program.write_text(f'#!/bin/sh\nif rm "{marker}"; then {pipeline}; else {regular}; fi 2>/dev/null\n')
    program.chmod(0o755)

    with tundish.open(path, program=os.fspath(program)) as box:
        items = box.publish_many("q", range(LARGE_BATCH))
    assert not marker.exists()
    assert items == [tundish.Item(number + 1) for number in range(LARGE_BATCH)]
    assert payloads(command) == list(range(LARGE_BATCH))


# Whether these calls occur depends on the scheduling of threads, the use of memory, and the machine's clock.
UNCOUNTED = "futex,restart_syscall,nanosleep,sched_yield,epoll_pwait,tgkill,rt_sigreturn,%memory,clock_gettime"


def system_calls_of_publishes(trace: str) -> list[collections.Counter[str]]:
    """Count the calls of each name in a trace, from the request of each publish to that of the next."""
    publishes: list[collections.Counter[str]] = []
    for name, arguments in re.findall(r"^\d+ +(\w+)\((.*)", trace, re.MULTILINE):
        if name == "write" and r"\"method\":\"publish\"" in arguments:
            publishes.append(collections.Counter())
        if publishes:
            publishes[-1][name] += 1
    return publishes[:-1]  # the last one includes the exit


# Rules: PY-3.10
@pytest.mark.parametrize(("size", "most_disk_writes"), [(200, 24), (10_000, 36)])
def test_publish_makes_few_system_calls(
    tmp_path: pathlib.Path, path: pathlib.Path, size: int, most_disk_writes: int
) -> None:
    if b"cgo" not in subprocess.check_output([os.environ["TUNDISH_PROGRAM"], "version"], timeout=60):
        pytest.skip("the bounds are those of the cgo build")
    trace = tmp_path / "trace"
    strace = ["strace", "-f", "-qq", "-s", "50", "-e", f"trace=!{UNCOUNTED}", "-o", str(trace)]
    if not shutil.which("strace") or subprocess.run([*strace, "true"], capture_output=True, check=False).returncode:
        pytest.skip("strace cannot run here")

    code = f"""
import sys, tundish
with tundish.open(sys.argv[1]) as box:
    for _ in range(30):
        box.publish("q", "x" * {size})
print("published")
"""
    # strace itself sometimes fails when the traced threads end, so its exit code says nothing.
    done = subprocess.run([*strace, sys.executable, "-c", code, path], capture_output=True, timeout=60, check=False)
    assert done.stdout == b"published\n", done.stderr
    publishes = system_calls_of_publishes(trace.read_text())
    assert len(publishes) == 29

    # The median ignores a publish that was stalled, or that made a table or a checkpoint.
    names = {name for publish in publishes for name in publish}
    usual = collections.Counter({name: statistics.median_low(calls[name] for calls in publishes) for name in names})
    assert usual["write"] == 2, "the request and its answer"
    assert usual["read"] <= 2, "the request and its answer"
    assert usual["fsync"] + usual["fdatasync"] == 1
    assert usual["pwrite64"] <= most_disk_writes
    assert usual.total() - usual["pwrite64"] <= 40, usual
