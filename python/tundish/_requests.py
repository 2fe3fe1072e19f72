"""The requests that a child has yet to get."""

from __future__ import annotations

import collections
import contextlib
import os
import threading

from ._pipe import Pipe


class Request:
    """A line for a child. number is 0 if it gets no answer."""

    def __init__(self, number: int, line: bytes) -> None:
        self.number, self.line = number, line
        self.writes: list[int] = []  # the bytes that each write has taken

    def rest(self) -> memoryview:
        """Return what has not been written."""
        return memoryview(self.line)[sum(self.writes) :]


class Requests:
    """A queue for one thread, into which a signal handler or a finalizer may put too.

    A request stays at the front until it is written whole, so the thread can finish what a caller has begun.

    That thread sleeps on a pipe. If it slept in a queue or a lock, Python 3.13 would keep a pointer to its
    stack. A fork in C reuses that stack for its own threads, and then crashes.
    """

    def __init__(self) -> None:
        self.waiting: collections.deque[Request | None] = collections.deque()
        self.alarm, self.button = map(Pipe, os.pipe())
        self.sleeps = 0  # how often the thread was about to sleep
        self.last_woken = 0  # the last of those sleeps for which the button was pressed
        self.closing = threading.RLock()  # keeps the button open while it is pressed

    def put(self, request: Request | None) -> None:
        """Add a request, or None to end the thread. In a fork, nobody gets it."""
        self.waiting.append(request)
        self.wake()

    def wake(self) -> None:
        """Make the thread look at the queue."""
        sleep = self.sleeps
        if sleep != self.last_woken and self.button.is_usable():
            with self.closing, contextlib.suppress(OSError):  # the thread has just ended
                self.button.write(b".")
            self.last_woken = sleep

    def wait(self) -> bool:
        """Wait until the queue is not empty. In a fork, return False instead of waiting."""
        while not self.waiting:
            self.sleeps += 1  # before the last look, so that a later put presses the button
            if not self.waiting and not self.alarm.read():
                return False
        return True

    def close(self) -> None:
        """Close the pipe, after the last wait."""
        with self.closing:
            self.forget()

    def forget(self) -> None:
        """Close the pipe without the lock, which may have been held at a fork."""
        self.button.close()
        self.alarm.close()
