"""Our end of a pipe to a child."""

from __future__ import annotations

import contextlib
import io
import os
import select
import sys

CHUNK = 1 << 16  # bytes of one read; a larger buffer would be mapped anew each time


class Pipe:
    """A plain descriptor, which a fork can close whatever a thread did with it.

    gevent turns threads into greenlets, and one that blocks in os.read or os.write stops all the
    others. So a pipe waits only in select.poll, which gevent replaces. Windows cannot poll pipes.
    """

    def __init__(self, fd: int) -> None:
        self.fd = fd  # -1 once it is closed
        self.polls = sys.platform != "win32" and hasattr(select, "poll")
        self.is_awaited = False
        if self.polls:
            os.set_blocking(fd, False)

    def fileno(self) -> int:
        return self.fd

    def read(self) -> bytes:
        """Wait for some bytes. The result is empty if either end is closed."""
        while True:
            if self.polls:
                self._wait(select.POLLIN)
            if self.fd < 0:
                return b""
            with contextlib.suppress(BlockingIOError):
                return os.read(self.fd, CHUNK)

    def write(self, data: bytes | memoryview) -> int:
        """Write at least one byte, and return their number. Raise OSError if either end is closed."""
        while True:
            try:
                return os.write(self.fd, data)
            except BlockingIOError:
                self._wait(select.POLLOUT)

    def close(self) -> None:
        fd, self.fd = self.fd, -1
        if fd < 0:
            return
        if self.is_awaited:
            os.close(fd)  # under gevent, this first wakes the greenlet that waits
        else:
            close_now(fd)

    def _wait(self, event: int) -> None:
        if self.fd < 0:
            return
        poller = select.poll()
        poller.register(self.fd, event)
        self.is_awaited = True
        try:
            poller.poll()
        finally:
            self.is_awaited = False


def close_now(fd: int) -> None:
    """Close a descriptor. gevent's os.close puts that off until its loop's next event, which may never come."""
    io.FileIO(fd).close()
