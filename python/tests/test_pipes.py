"""The pipes to a child, on systems and in servers that treat them differently."""

from __future__ import annotations

import _socket
import errno
import os
import pathlib
import subprocess
import sys

import pytest
import tundish
from conftest import Command, payloads
from tundish._pipe import CHUNK, input_pipe


# Rules: PY-3.8
def test_box_works_where_sockets_are_forbidden(
    monkeypatch: pytest.MonkeyPatch, path: pathlib.Path, command: Command
) -> None:
    def refuse() -> None:
        raise OSError(errno.EPERM, "Operation not permitted")

    monkeypatch.setattr(_socket, "socketpair", refuse)
    with tundish.open(path) as box:
        box.publish("q", "x" * 200_000)
    assert payloads(command) == ["x" * 200_000]


def first_write() -> int:
    """Return how many bytes a child's input takes before the child has read any."""
    theirs, ours = input_pipe()
    try:
        return ours.write(bytes(1 << 22))
    finally:
        ours.close()
        os.close(theirs)


# Rules: PY-3.8
@pytest.mark.parametrize("size", [8192, 2 * CHUNK], ids=["as on macOS", "larger"])
def test_input_takes_as_much_as_a_pipe_and_never_shrinks(monkeypatch: pytest.MonkeyPatch, size: int) -> None:
    reader, writer = _socket.socketpair()
    writer.setsockopt(_socket.SOL_SOCKET, _socket.SO_SNDBUF, size)
    granted = writer.getsockopt(_socket.SOL_SOCKET, _socket.SO_SNDBUF)

    monkeypatch.setattr(_socket, "socketpair", lambda: (reader, writer))
    assert first_write() >= max(CHUNK, granted * 3 // 4)  # the system keeps a part for itself


# Rules: PY-3.1
def test_server_closes_all_descriptors_before_it_reloads(path: pathlib.Path) -> None:
    """uWSGI's master does so, while the threads of a box still run."""
    code = """
import os, sys, tundish
box = tundish.open(sys.argv[1])
box.publish("q", 1)
os.closerange(3, 100)
box._core.child.exited.result(20)
"""
    done = subprocess.run([sys.executable, "-c", code, path], capture_output=True, text=True, timeout=60)
    assert (done.stderr, done.returncode) == ("", 0)
