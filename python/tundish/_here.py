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
        self._callers: set[tuple[int, int]] = set()

    @property
    def calling(self) -> bool:
        """Whether this thread waits in a call, so that only a signal handler can make another one."""
        return _thread_id() in self._callers

    @calling.setter
    def calling(self, calling: bool) -> None:
        if calling:
            self._callers.add(_thread_id())
        else:
            self._callers.discard(_thread_id())


def can_wait() -> bool:
    """Report whether the caller may block. gevent forbids that in its event loop, where signal handlers usually run."""
    hub = sys.modules.get("gevent.hub")
    return hub is None or not isinstance(hub.getcurrent(), hub.Hub)


def _thread_id() -> tuple[int, int]:
    return os.getpid(), threading.get_ident()  # a fork reuses the ids of its parent's threads
