"""A future for which the main thread can wait while signals arrive."""

from __future__ import annotations

import concurrent.futures
import threading
from typing import Any, TypeVar

T = TypeVar("T")

# Python runs a signal's handler only while the main thread is awake. A signal that comes just before a wait, or that
# reaches another thread, does not wake it. So the main thread waits for at most this many seconds at a time.
_SIGNAL_DELAY = 1.0


class Future(concurrent.futures.Future[T]):
    """A result that is on its way. An impatient caller cannot cancel it.

    Ctrl-C inside any method of the standard class can leave its lock held, and the thread that sets the result would
    then hang. So the main thread calls none of them between sharing a future and getting its result.
    """

    def __init__(self) -> None:
        super().__init__()
        self._is_settled = False
        self._pending = threading.Lock()  # held until then
        self._pending.acquire()
        self.add_done_callback(_wake)
        self.set_running_or_notify_cancel()

    def wait(self) -> T:
        """Return the result or raise the exception, and miss no signal meanwhile."""
        if threading.current_thread() is threading.main_thread():
            while not self._is_settled:
                self._pending.acquire(timeout=_SIGNAL_DELAY)
        return self.result()


def _wake(future: Any) -> None:
    future._is_settled = True
    future._pending.release()
