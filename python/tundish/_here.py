"""Tells a signal handler's call from that of another thread."""

from __future__ import annotations

import os
import sys
import threading


class Here:
    """What is true in one thread only.

    All greenlets would share a threading.local that was made before gevent patched the threads, as
    happens with `gunicorn --preload`.
    """

    def __init__(self) -> None:
        self.callers: set[tuple[int, int]] = set()  # the threads that wait in a call

    @property
    def calling(self) -> bool:
        """Whether this thread waits in a call, so that only a signal handler can make another one."""
        return thread_id() in self.callers

    @calling.setter
    def calling(self, calling: bool) -> None:
        if calling:
            self.callers.add(thread_id())
        else:
            self.callers.discard(thread_id())


def can_wait() -> bool:
    """Report whether the caller may block. gevent forbids that in its event loop, where signal handlers usually run."""
    hub = sys.modules.get("gevent.hub")
    return hub is None or not isinstance(hub.getcurrent(), hub.Hub)


def thread_id() -> tuple[int, int]:
    """Identify this thread."""
    return os.getpid(), threading.get_ident()  # a fork reuses the ids of its parent's threads
