"""A fork in C, such as uWSGI's, runs none of Python's hooks."""

from __future__ import annotations

import pathlib
import subprocess
import sys
from collections.abc import Callable

import pytest
from conftest import Command, payloads

Run = Callable[..., str]

# The package sees the same as after a fork in C, while the interpreter still repairs itself.
WITHOUT_HOOKS = """
import asyncio, os
from unittest import mock
with mock.patch("os.register_at_fork"):
    import tundish
fork = os.fork
"""

IN_C = """
import ctypes, time, tundish
def fork():
    time.sleep(1)  # Python itself can hang in the fork if another thread was waiting for the interpreter
    return ctypes.PyDLL(None).fork()
"""

BEGINNING = """
import asyncio, logging, os, signal, sys, threading, time
logging.getLogger("asyncio").setLevel(logging.ERROR)  # on a busy machine, it warns about slow callbacks
box = tundish.open(sys.argv[1], name="w")
box.publish("q", "before")
child = box._core.child

def start_worker(work):
    if (worker := fork()) == 0:
        signal.alarm(50)
        work()
        sys.exit()
    return worker

def join(worker):
    assert os.waitpid(worker, 0)[1] == 0
"""

ENDING = """
box.publish("q", "after")
assert box._core.child is child, "the parent has lost its child"
"""


@pytest.fixture(params=[WITHOUT_HOOKS, pytest.param(IN_C, marks=pytest.mark.long)], ids=["without hooks", "in C"])
def run(request: pytest.FixtureRequest, path: pathlib.Path, command: Command) -> Run:
    """Run a program that has used its box. A forgotten pipe or process makes it fail."""

    def run(code: str, first: str = "") -> str:
        python = [sys.executable, "-X", "dev", "-W", "error", "-W", "ignore::DeprecationWarning"]
        program = first + request.param + BEGINNING + code
        done = subprocess.run([*python, "-c", program, path], capture_output=True, text=True, timeout=60)
        assert (done.stderr, done.returncode) == ("", 0)
        return done.stdout

    return run


# Rules: PY-3.2
def test_threads_of_a_fork_share_a_new_child(run: Run, command: Command) -> None:
    code = """
def work():
    children = set()
    def publish(n):
        box.publish("q", n)
        children.add(box._core.child)
    threads = [threading.Thread(target=publish, args=[n]) for n in range(8)]
    for thread in threads: thread.start()
    for thread in threads: thread.join()
    assert len(children) == 1 and child not in children
join(start_worker(work))
"""
    run(code + ENDING)
    first, *of_the_fork, last = payloads(command)
    assert (first, sorted(of_the_fork), last) == ("before", list(range(8)), "after")


# Rules: PY-3.2
def test_fork_consumes_with_asyncio(run: Run) -> None:
    code = """
tasks = tundish.open_async(sys.argv[1], name="w")
asyncio.run(tasks.publish("other", 1))
async def handle(job):
    await tasks.publish("other", 2)
    await tasks.close()
join(start_worker(lambda: asyncio.run(tasks.consume("jobs", handle, queue="q"))))
print(asyncio.run(tasks.job(1)).states["jobs"])
"""
    assert run(code) == "done\n"


# Rules: PY-3.2
def test_fork_leaves_the_parents_child_alone(run: Run, command: Command) -> None:
    code = """
def drop():
    global box
    del box
for work in box.close, drop, lambda: None:
    join(start_worker(work))
"""
    run(code + ENDING)
    assert payloads(command) == ["before", "after"]


# Rules: PY-3.2
def test_fork_needs_no_lock_that_was_held(run: Run, command: Command) -> None:
    code = """
held, (wait, release) = threading.Event(), os.pipe()
def hold():
    with tundish._child.starting(), child.lock:
        held.set()
        os.read(wait, 1)
threading.Thread(target=hold, daemon=True).start()
held.wait()
join(start_worker(lambda: box.publish("q", "fork")))
os.write(release, b".")
"""
    run(code + ENDING)
    assert payloads(command) == ["before", "fork", "after"]


# Rules: PY-3.2
def test_parent_closes_while_an_idle_fork_holds_its_pipes(run: Run) -> None:
    code = """
wait, go_on = os.pipe()
worker = start_worker(lambda: os.read(wait, 1))
box.close()
os.write(go_on, b".")
join(worker)
print(child.process.returncode)
"""
    assert run(code) == "0\n"


# Rules: PY-3.2
def test_fork_keeps_a_file_that_has_got_the_number_of_a_pipe(run: Run) -> None:
    code = """
def work():
    number = os.dup2(sys.stdout.fileno(), child.to.fileno())
    box.publish("q", "fork")
    os.write(number, b"still open")
join(start_worker(work))
"""
    assert run(code) == "still open"


# Rules: PY-2.4, PY-3.2
@pytest.mark.long
def test_greenlets_of_a_fork_neither_read_nor_write_for_the_parent(run: Run, command: Command) -> None:
    """The fork's greenlets run before its first call, while a request of the parent is still to be written."""
    code = """
import gevent
from concurrent.futures import Future
has_run, tell = os.pipe()
answer = child.call(Future(), "publish", {"queue": "q", "payload": "x" * 5000})  # a greenlet will write that
def work():
    gevent.reinit()
    gevent.sleep(0.5)
    os.write(tell, b".")
    box.publish("other", 1)
worker = start_worker(work)
os.read(has_run, 1)
answer.result()
join(worker)
"""
    patch = "import gevent.monkey; gevent.monkey.patch_all(ssl=False, os=False, signal=False, time=False)\n"
    run(code + ENDING, first=patch)
    assert payloads(command) == ["before", "x" * 5000, "after"]
