"""Our end of a pipe to a child."""

from __future__ import annotations

import _socket  # unlike socket, gevent leaves it alone
import contextlib
import errno
import io
import os
import select
import sys

CHUNK = 1 << 16  # bytes of one read; a larger buffer would be mapped anew each time


class Pipe:
    """A plain descriptor, which a fork can close whatever a thread did with it.

    gevent turns threads into greenlets, and one that blocks in os.read or os.write stops all the
    others. So a pipe waits only in select.poll, which gevent replaces. Windows cannot poll pipes.

    Greenlets also outlive a fork. So in any process but the one that made it, a pipe acts as if it were closed.
    """

    def __init__(self, fd: int) -> None:
        self.fd = fd  # -1 once it is closed
        self.owner = os.getpid()
        self.file = os.fstat(fd)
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
            if not self.is_usable():
                return b""
            try:
                return os.read(self.fd, CHUNK)
            except BlockingIOError:
                continue
            except OSError:  # uWSGI closes all descriptors before it reloads
                return b""

    def write(self, data: bytes | memoryview) -> int:
        """Write at least one byte, and return their number. Raise OSError if either end is closed."""
        while self.is_usable():
            try:
                return os.write(self.fd, data)
            except BlockingIOError:
                self._wait(select.POLLOUT)
        raise OSError(errno.EBADF, "the pipe is closed")

    def offer(self, data: bytes, writes: list[int]) -> None:
        """Write as much as fits without waiting, and append the number of those bytes to writes.

        Python runs no signal handler between the write and the append, because extend does both in C. So not even
        Ctrl-C can lose the number.
        """
        if not (self.polls and self.is_usable()):
            return
        try:
            writes.extend(map(os.write, (self.fd,), (data,)))
        except OSError as error:  # the pipe is full or broken, which the next write finds too
            if error.errno is None:  # a signal handler has raised it
                raise

    def close(self) -> None:
        fd, self.fd = self.fd, -1
        if fd < 0 or not self._is_at(fd):
            return
        if self.is_awaited:
            os.close(fd)  # under gevent, this first wakes the greenlet that waits
        else:
            close_now(fd)

    def is_usable(self) -> bool:
        """Report whether the pipe is open, and belongs to this process."""
        return self.fd >= 0 and self.owner == os.getpid()

    def _is_at(self, fd: int) -> bool:
        """Report whether a descriptor is still this pipe. A fork in C may have closed it, and reused its number."""
        try:
            return os.path.samestat(os.fstat(fd), self.file)
        except OSError:
            return False

    def _wait(self, event: int) -> None:
        if not self.is_usable():
            return
        poller = select.poll()
        poller.register(self.fd, event)
        self.is_awaited = True
        try:
            poller.poll()
        finally:
            self.is_awaited = False


class Socket(Pipe):
    """A pipe whose reader sees its end when the owner closes it, even while a fork in C holds a copy."""

    def close(self) -> None:
        if self.is_usable() and self._is_at(self.fd):
            with contextlib.suppress(OSError):  # the reader has ended, or a sandbox forbids the call
                end = _socket.socket(_socket.AF_UNIX, _socket.SOCK_STREAM, 0, self.fd)
                try:
                    end.shutdown(_socket.SHUT_WR)
                finally:
                    end.detach()
        super().close()


def input_pipe() -> tuple[int, Pipe]:
    """Return a descriptor for a child's standard input, and our end of it."""
    if sys.platform == "win32":  # it has no forks
        return _plain_pipe()
    try:
        reader, writer = _socket.socketpair()
    except OSError:  # a sandbox may forbid sockets
        return _plain_pipe()

    reader.setblocking(True)  # even after socket.setdefaulttimeout
    _enlarge(reader, _socket.SO_RCVBUF)
    _enlarge(writer, _socket.SO_SNDBUF)
    return reader.detach(), Socket(writer.detach())


def _plain_pipe() -> tuple[int, Pipe]:
    theirs, ours = os.pipe()
    return theirs, Pipe(ours)


def _enlarge(end: _socket.socket, buffer: int) -> None:
    """Let a socket's buffer hold at least as much as a pipe. On macOS it has 8 KiB, which slows large requests."""
    with contextlib.suppress(OSError):  # a sandbox may forbid the calls
        if end.getsockopt(_socket.SOL_SOCKET, buffer) < CHUNK:
            end.setsockopt(_socket.SOL_SOCKET, buffer, CHUNK)


def close_now(fd: int) -> None:
    """Close a descriptor. gevent's os.close puts that off until its loop's next event, which may never come."""
    io.FileIO(fd).close()
