"""A running child of the program, and what happens to it at a fork and at the end."""

from __future__ import annotations

import atexit
import collections
import contextlib
import json
import os
import subprocess
import threading
import weakref
from collections.abc import Callable
from typing import Any

from ._errors import Gone, Invalid, from_answer
from ._future import Future
from ._here import can_wait
from ._launch import Launch
from ._notes import pass_on
from ._pipe import Pipe, close_now, input_pipe
from ._requests import Request, Requests

try:
    import fcntl
except ImportError:  # Windows
    fcntl = None  # type: ignore[assignment]

LARGEST = 33 << 19  # bytes of a request: the program does not say which longer one it has refused


class Owned:
    """A child belongs to the process that started it.

    Only the process id tells reliably, because a fork in C, such as uWSGI's, runs none of Python's hooks.
    """

    def __init__(self) -> None:
        self.owner = os.getpid()

    @property
    def inherited(self) -> bool:
        """Whether this process is a fork of the owner."""
        return self.owner != os.getpid()


class Child(Owned):
    """One process of `tundish rpc`.

    A caller writes its own request, as far as that needs no waiting. The child's threads read, and write the
    rest, so that an exception in the caller, such as that of Ctrl-C, never leaves half a message in the pipe.
    """

    def __init__(self, program: str, launch: Launch) -> None:
        super().__init__()
        self.notified: Callable[[str, dict[str, Any]], None] | None = None  # called in the thread that reads
        self.noted: Callable[[str], None] = pass_on  # called with each line of standard error
        self.closed = False
        self.exited: Future[None] = Future()
        self.lock = threading.Lock()
        self.calls: dict[int, Future[Any]] = {}
        self.last = 0
        self.ended = False
        self.checked = False  # its version is right
        self.said: collections.deque[str] = collections.deque(maxlen=5)
        self.requests = Requests()
        (stdin, self.to), (out, stdout), (err, stderr) = input_pipe(), os.pipe(), os.pipe()
        self.out, self.err = Pipe(out), Pipe(err)
        if fcntl and hasattr(fcntl, "F_SETPIPE_SZ"):
            try:  # the program must write an answer of 16 MiB in half a second
                fcntl.fcntl(self.out, fcntl.F_SETPIPE_SZ, 1 << 20)
            except OSError:
                pass  # the user has too many large pipes
        try:
            self.process = launch.start(program, stdin, stdout, stderr)
        except BaseException:
            for pipe in (self.to, self.out, self.err):
                pipe.close()
            self.requests.close()
            raise
        finally:
            for fd in (stdin, stdout, stderr):
                close_now(fd)
        _children[id(self)] = self
        self.noting = self._thread(self._notes)
        self.writing = self._thread(self._write)
        self.reading = self._thread(self._read)  # which joins the others
        for thread in (self.noting, self.writing, self.reading):
            thread.start()

    def call(self, future: Future[Any], method: str, params: dict[str, Any]) -> Future[Any]:
        """Send a request whose answer goes to a new future, and return that.

        It fails with Gone if the child ends before it answers.
        """
        line = _request(method, params)
        with self.lock:
            if self.ended:
                future.set_exception(Gone(self._why(), False))
                return future
            self.last += 1
            self._send(Request(self.last, line + b'"id":%d}\n' % self.last), future)
        return future

    def tell(self, method: str, params: dict[str, Any]) -> None:
        """Send a request that gets no answer."""
        request = Request(0, _notification(method, params))
        with self.lock:
            if not self.ended:
                self._send(request, None)

    def cancel(self, future: Future[Any]) -> None:
        """Let a call that waits end soon. It still has an answer."""
        number = next((n for n, f in self.calls.copy().items() if f is future), 0)  # no lock, for signal handlers
        self.requests.put(Request(0, _notification("notifications/cancelled", {"requestId": number})))

    def close(self, wait: bool = True) -> None:
        """End the child when it has answered, and wait for that."""
        self.closed = True
        self.requests.put(None)
        if wait and not self.inherited and can_wait():
            self.reading.join()

    def forget(self) -> None:
        """Leave the child to the process that started it. This one is a fork."""
        for pipe in (self.to, self.out, self.err):
            pipe.close()
        self.requests.forget()
        self.process.returncode = 0  # it is not a child of this process
        self.ended = True

    def _thread(self, work: Callable[[], None]) -> threading.Thread:
        def run() -> None:
            work()
            if self.inherited:  # a greenlet outlives a fork, but threading has forgotten it, and would fail at its end
                threading.Event().wait()

        return threading.Thread(target=run, daemon=True)

    def _send(self, request: Request, future: Future[Any] | None) -> None:
        """Queue a request, and write it at once if it is the next, because waking a thread takes longer.

        This needs the lock. Wherever an exception interrupts it, the writing thread finishes the request.
        """
        waiting = self.requests.waiting
        try:
            if future is not None:
                self.calls[request.number] = future
            waiting.append(request)
            if waiting[0] is request:
                self.to.offer(request.line, request.writes)
                if request.writes == [len(request.line)]:
                    waiting.popleft()
        finally:
            if waiting:
                self.requests.wake()

    def _write(self) -> None:
        waiting = self.requests.waiting
        with contextlib.suppress(OSError):  # the child has ended, which the reader notices too
            while self.requests.wait():
                with self.lock:  # a caller may be writing the first request
                    if not waiting:
                        continue
                    request = waiting[0]
                if request is None:
                    break
                while rest := request.rest():
                    request.writes.append(self.to.write(rest))
                waiting.popleft()
        with self.lock:
            self.to.close()
        self.requests.close()

    def _read(self) -> None:
        line = bytearray()
        while chunk := self.out.read():
            *lines, rest = chunk.split(b"\n")
            for end in lines:
                line += end
                self._answer(bytes(line))
                line = bytearray()
            line += rest
        if self.inherited:
            return  # the open calls are the parent's, and must not be repeated here
        self.noting.join()
        self.process.wait()
        self.out.close()
        with self.lock:
            self.ended = True
        self.requests.put(None)
        self.writing.join()
        with self.lock:
            left, self.calls = self.calls, {}
        unsent = {request.number for request in self.requests.waiting.copy() if request and not request.writes}
        for number, future in left.items():
            future.set_exception(Gone(self._why(), number not in unsent))
        self.exited.set_result(None)

    def _answer(self, line: bytes) -> None:
        try:
            answer = json.loads(line)
        except ValueError:
            return  # another program than ours, which will not answer
        number = answer.get("id") if isinstance(answer, dict) else None
        if not isinstance(number, int):
            if isinstance(answer, dict) and "error" in answer:  # nobody knows which call was refused
                self.said.append(str(from_answer(answer["error"])))
                self.requests.put(None)  # so that all calls end
            elif isinstance(answer, dict) and "method" in answer and self.notified:
                self.notified(answer["method"], answer["params"])
            return
        with self.lock:
            future = self.calls.pop(number, None)
        if future is not None:
            _settle(future, answer)

    def _notes(self) -> None:
        rest = b""
        while chunk := self.err.read():
            *lines, rest = (rest + chunk).split(b"\n")
            for line in lines:
                text = line.decode(errors="replace").strip()
                self.said.append(text)
                self.noted(text)
        self.err.close()

    def _why(self) -> str:
        return " ".join(self.said) or f"it ended with {self.process.returncode}"


class Single(Owned):
    """Serves the calls of a signal handler, each with a process of its own.

    The handler may have interrupted somebody who holds a lock, even one that Python needs for
    each new thread. So there are no threads here, and no lock but that of starting(), which its
    own thread may take again.
    """

    ended = False
    checked = True  # by the child of the box

    def __init__(self, program: str, launch: Launch) -> None:
        super().__init__()
        self.program, self.launch = program, launch
        self.process: Any = None

    def call(self, future: Future[Any], method: str, params: dict[str, Any]) -> Future[Any]:
        """Like Child.call, but return after the answer."""
        line = _request(method, params) + b'"id":1}\n'
        pipe = subprocess.PIPE
        with starting():
            process = self.process = self.launch.start(self.program, pipe, pipe, pipe)
            _children[id(self)] = self
        with process:
            assert process.stdin and process.stdout
            with contextlib.suppress(BrokenPipeError):
                process.stdin.write(line)
                process.stdin.flush()
            answer = process.stdout.readline()
            _, notes = process.communicate()
        if answer:
            _settle(future, json.loads(answer))
        else:
            future.set_exception(Gone(notes.decode(errors="replace").strip(), True))
        return future

    def cancel(self, future: Future[Any]) -> None:
        """Do nothing: the process has ended."""

    def close(self) -> None:
        """Do nothing: the process ends with its call."""

    def forget(self) -> None:
        """Like Child.forget: the process waits until nobody can write to it."""
        for file in (self.process.stdin, self.process.stdout, self.process.stderr):
            file.raw.close()  # the buffer may be locked by a thread that is not in this fork
        self.process.returncode = 0


_encode = json.JSONEncoder(allow_nan=False, ensure_ascii=False, separators=(",", ":")).encode


def _request(method: str, params: dict[str, Any]) -> bytes:
    """Return a request up to its id."""
    request = {"jsonrpc": "2.0", "method": method, "params": params}
    line = _encode(request)[:-1].encode() + b","
    if len(line) > LARGEST:
        text = f"the call has {len(line)} bytes; publish at most 16 MiB at once, for example the path of a file"
        raise Invalid(text, "invalid")
    return line


def _notification(method: str, params: dict[str, Any]) -> bytes:
    return _encode({"jsonrpc": "2.0", "method": method, "params": params}).encode() + b"\n"


def _settle(future: Future[Any], answer: dict[str, Any]) -> None:
    if "error" in answer:
        future.set_exception(from_answer(answer["error"]))
    else:
        future.set_result(answer.get("result"))


_children: weakref.WeakValueDictionary[int, Child | Single] = weakref.WeakValueDictionary()  # by id
_start_locks: dict[int, threading.RLock] = {}  # by process id


def starting() -> threading.RLock:
    """Return the lock under which children are started, and which a fork waits for.

    It is made at its first use, because gevent may replace the locks after the import or a fork.
    Each process has its own, because a fork in C does not wait, and may copy a lock that is held.
    """
    pid = os.getpid()
    return _start_locks.get(pid) or _start_locks.setdefault(pid, threading.RLock())


def _all_children() -> list[Child | Single]:
    """Return a snapshot. A loop over the collection would fail if a signal handler started a child meanwhile."""
    return [child for reference in _children.valuerefs() if (child := reference())]


def forget_inherited() -> None:
    """Let go of the children of the process that this one is a fork of."""
    for child in _all_children():
        if child.inherited:
            _children.pop(id(child), None)
            child.forget()


def _forked() -> None:
    _start_locks.clear()
    forget_inherited()


def _close_all() -> None:
    forget_inherited()
    for child in _all_children():
        child.close()


if hasattr(os, "register_at_fork"):
    os.register_at_fork(
        before=lambda: starting().acquire(), after_in_parent=lambda: starting().release(), after_in_child=_forked
    )
atexit.register(_close_all)
