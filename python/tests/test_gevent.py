"""gevent turns the client's threads into greenlets, which must not block each other."""

from __future__ import annotations

import os
import pathlib
import subprocess
import sys

import pytest
from conftest import Command, payloads

pytestmark = pytest.mark.long  # gevent takes several seconds to install

PATCH = "import gevent.monkey; gevent.monkey.patch_all(ssl=False)\n"
OPEN = "import os, signal, sys, tundish; box = tundish.open(sys.argv[1], name='w')\n"


def run(code: str, path: pathlib.Path, **env: str) -> str:
    done = subprocess.run(
        [sys.executable, "-W", "ignore::DeprecationWarning", "-c", code, path],
        capture_output=True, text=True, timeout=60, env={**os.environ, **env},
    )  # fmt: skip
    assert (done.stderr, done.returncode) == ("", 0)
    return done.stdout


# Rules: PY-2.4
def test_greenlets_share_one_child_after_a_late_patch(
    tmp_path: pathlib.Path, path: pathlib.Path, command: Command
) -> None:
    program = tmp_path / "program"
    program.write_text(f'#!/bin/sh\necho started >>"{tmp_path}/log"\nexec "{os.environ["TUNDISH_PROGRAM"]}" "$@"\n')
    program.chmod(0o755)
    code = "gevent.joinall([gevent.spawn(box.publish, 'q', n) for n in range(8)])"
    run(OPEN + PATCH + code, path, TUNDISH_PROGRAM=str(program))
    assert (sorted(payloads(command)), (tmp_path / "log").read_text()) == (list(range(8)), "started\n")


# Rules: PY-2.4
def test_neither_a_full_pipe_nor_a_consumer_blocks_other_greenlets(path: pathlib.Path) -> None:
    code = """
import select
box.publish('other', 0)
child = box._core.child
child.process.send_signal(signal.SIGSTOP)
gevent.spawn(box.publish, 'q', 'x' * 2_000_000)
while select.select([], [child.to], [], 0)[1]: gevent.sleep(0.001)
child.process.send_signal(signal.SIGCONT)
def handle(job):
    print(len(job.payload))
    box.close()
box.consume('s', handle, queue='q')
print(box.job(2).states['s'])
"""
    assert run(PATCH + OPEN + code, path) == "2000000\ndone\n"


# Rules: PY-2.4, PY-3.2
def test_greenlets_that_outlive_a_fork_take_no_answers(path: pathlib.Path, command: Command) -> None:
    code = """
box.publish('q', 0)
if (pid := os.fork()) == 0:
    for n in range(1, 9): box.publish('q', n)
    sys.exit()
assert os.waitpid(pid, 0)[1] == 0
box.publish('q', 9)
"""
    run(PATCH + OPEN + code, path)
    assert payloads(command) == list(range(10))


# Rules: PY-2.4
def test_ordinary_signal_handler_closes_the_box(path: pathlib.Path) -> None:
    code = """
box.publish('q', 0)
child = box._core.child
signal.signal(signal.SIGALRM, lambda *_: box.close())
def handle(job):
    signal.setitimer(signal.ITIMER_REAL, 0.1)  # by then, gevent's loop is idle
    child.exited.result()
box.consume('s', handle, queue='q')
print(box.job(1).states['s'])
"""
    assert run(PATCH + OPEN + code, path) == "done\n"
