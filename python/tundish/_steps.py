"""What each call does, step by step. A box runs the steps with threads or with asyncio."""

from __future__ import annotations

import collections
import contextlib
import copy
import itertools
import math
import os
import re
import shutil
import sys
import sysconfig
import time
import weakref
from collections.abc import Callable, Generator, Iterable
from dataclasses import dataclass
from datetime import datetime
from typing import Any, TypeVar

from ._child import Child, Single, forget_inherited, starting
from ._errors import Error, Gone, Invalid
from ._future import Future
from ._handlers import DeadLetter
from ._here import Here
from ._launch import Launch
from ._notes import log_notes
from ._values import Duration, HasID, Path, anchored, id_of, parameters, seconds, whole_seconds

T = TypeVar("T")
Steps = Generator["Future[Any]", Any, T]

TRIES = 4  # of a call whose child ends, or that the program could not finish
MAX_BATCH = 10_000  # items that the program takes in one call
OLDEST_PROGRAM = (0, 15)  # an older one ignores the results of jobs, so a consumer would hang
LARGE_BATCH = 100  # items from which one dedupe id saves more time than its extra round trips to PostgreSQL take


@dataclass(frozen=True)
class Item:
    """What was published or sent, safe on the disk.

    id is 0 while the item waits for its time. Its number is scheduled then. duplicate says
    that your dedupe id was there before.
    """

    id: int
    scheduled: int = 0
    duplicate: bool = False


class Core:
    """A database, the child that serves it, and the mail that was fetched and not taken yet."""

    def __init__(self, database: Path | None, name: str | None, program: str | None, config: Path | None) -> None:
        self.launch = Launch(database, name, config)
        self.program = program and anchored(program)
        self.closes = 0  # how often close was called
        self.on_close: set[Callable[[], None]] = set()
        self.child: Child | None = None
        self.single: Single | None = None  # instead of the child
        self.here = Here()
        self.pid = os.getpid()
        self.fetched: dict[tuple[str, str | None], collections.deque[dict[str, Any]]] = {}

    def call(self, method: str, again: bool, closes: int | None = None, /, **params: Any) -> Steps[Any]:
        """Call a method, and log its notes. again says that a second call does no harm if the first one was done.

        With closes, the result is None if the box was closed since it had that count.
        """
        given = parameters(**params)
        asks = method == "send" and "wait" in given
        error = Error("")
        for _ in range(TRIES):
            child = self.running()
            future: Future[Any] | None = None
            try:
                if not child.checked:
                    check((yield child.call(Future(), "version", {})), self.program)
                    child.checked = True
                if self.closed_since(closes):
                    return None
                future = Future()  # here, so that Ctrl-C in the next call doesn't lose it
                answer = yield child.call(future, method, given)
                log_notes(answer)
                return answer
            except Gone as gone:
                error = Error(f"the program {self.program} ended before it answered: {gone}", "unknown")
                if gone.begun and future is not None and not again:
                    raise error from None
                if self.closed_since(closes):
                    return None
            except Error as refused:
                if refused.code != "unfinished" or asks:
                    raise
                error = refused
            except RecursionError as wrong:
                text = "arrays and objects are nested deeper than 1000, or than Python's recursion limit"
                raise Invalid(f"the value cannot be JSON: {text}", "invalid") from wrong
            except (TypeError, ValueError) as wrong:
                remedy = "use only dict, list, str, finite numbers, bool and None"
                raise Invalid(f"the value cannot be JSON: {wrong}; {remedy}", "invalid") from wrong
            except BaseException:  # Ctrl-C, or the task was cancelled
                if future is not None and method == "pull":
                    self.give_up(child, future, given)
                elif future is not None and asks:
                    child.cancel(future)
                raise
        raise error

    def running(self) -> Child | Single:
        """Return the child, or a new one if it has ended or belongs to another process."""
        if self.single:
            return self.single
        with starting():
            if self.child is None or self.child.ended or self.child.inherited:
                self.child = self.start()
                weakref.finalize(self, self.child.requests.put, None)
            return self.child

    def start(self) -> Child:
        with starting():
            forget_inherited()
            self.program = self.program or find()
            try:
                return Child(self.program, self.launch)
            except OSError as wrong:
                raise Error(f"{self.program} cannot be started: {wrong}") from wrong

    def closed_since(self, closes: int | None) -> bool:
        return closes is not None and closes != self.closes

    def interrupting(self) -> Core:
        """Return the same for a signal handler that has interrupted a call."""
        core = copy.copy(self)
        core.program = core.program or find()
        core.single = Single(core.program, core.launch)
        return core

    def close(self) -> None:
        """Tell the consumers to stop, and end the child."""
        self.closes += 1
        for stop in self.on_close.copy():
            stop()
        self.end_child()

    def end_child(self) -> None:
        """End the child. A signal handler that has interrupted a call, or this one, does not wait for that."""
        if self.child is None:
            return
        calling, self.here.calling = self.here.calling, True
        try:
            self.child.close(wait=not calling)
        finally:
            self.here.calling = calling

    def give_up(self, child: Child | Single, future: Future[Any], params: dict[str, Any]) -> None:
        """Keep what a pull still brings for the next one: it counts as delivered."""

        def keep(_: object) -> None:
            if future.exception() is None:
                self.keep(params, future.result())

        future.add_done_callback(keep)
        child.cancel(future)

    def keep(self, params: dict[str, Any], rows: list[dict[str, Any]]) -> None:
        kept = self.fetched.setdefault((params["subscription"], params.get("as")), collections.deque())
        kept.extend(row for row in rows if "item" in row)

    def next(
        self, subscription: str, subscriber: str | None, wait: Duration, closes: int | None
    ) -> Steps[dict[str, Any] | None]:
        """Fetch one item, or None if none came in time. closes is as in call."""
        if self.pid != os.getpid():  # what was fetched before a fork is the parent's
            self.pid, self.fetched = os.getpid(), {}
        until = time.monotonic() + seconds(wait)
        late = False
        while True:
            kept = self.fetched.get((subscription, subscriber))
            if kept:
                return kept.popleft()
            if late or self.closed_since(closes):
                return None
            left = min(until - time.monotonic(), 60)
            params = {"subscription": subscription, "as": subscriber, "wait": math.ceil(left) if left > 0 else None}
            self.keep(params, (yield from self.call("pull", True, closes, **params)) or [])
            late = time.monotonic() >= until

    def publish(
        self, queue: str, payload: Any, key: str | None, dedupe: str | None, delay: Duration | None,
        at: datetime | str | None, expires: Duration | datetime | None,
    ) -> Steps[Item]:  # fmt: skip
        own = dedupe or new_id()
        done = yield from self.call(
            "publish", True, queue=queue, payload=payload, key=key, dedupe=own, delay=delay, at=at, expires=expires
        )
        return item_of(done, dedupe)

    def publish_many(
        self, queue: str, payloads: Iterable[T], key: str | Callable[[T], str | None] | None,
        dedupe: Callable[[T], str | None] | None, **times: Duration | datetime | None,
    ) -> Steps[list[Item]]:  # fmt: skip
        if isinstance(payloads, str | bytes | dict):
            raise Invalid(f"payloads is one {type(payloads).__name__}; give a list, or call publish", "invalid")
        values = list(itertools.islice(payloads, MAX_BATCH + 1))
        ids = [dedupe(value) if dedupe else None for value in values]
        shared = parameters(**times)
        items = [{"payload": value, **shared} for value in values]
        if key is not None:
            for item in items:
                item["key"] = key(item["payload"]) if callable(key) else key

        # A dedupe id lets the next child repeat the call. The program takes one for a whole batch that is not delayed.
        takes_one_id = len(items) >= LARGE_BATCH and not any(ids) and shared.keys().isdisjoint(("delay", "at"))
        if not takes_one_id:
            for item, given in zip(items, ids, strict=True):
                item["dedupe"] = given or new_id()

        batch_id = new_id() if takes_one_id else None
        rows = yield from self.call("publish_many", True, queue=queue, items=items, dedupe=batch_id)
        return list(map(item_of, rows, ids))

    def subscribe(self, name: str, subscriber: str | None, **rules: Any) -> Steps[None]:
        yield from self.call("subscribe", True, name=name, **{"as": subscriber}, **rules)

    def dead_letters(self, subscription: str, limit: int | None) -> Steps[list[DeadLetter]]:
        if limit is not None and limit < 1:
            raise Invalid(f"limit {limit} would list nothing; give 1 or more, or None for all", "invalid")
        rows = yield from self.call("dead_letters", True, subscription=subscription, limit=limit or -1)
        return [DeadLetter(id=row.pop("item"), error=row.pop("error", None), **row) for row in rows]

    def unpark(self, subscription: str, ids: Iterable[int | HasID] | int | HasID | None) -> Steps[list[int]]:
        which: dict[str, Any] = {"all": True}
        if ids is not None:
            which = {"ids": [id_of(item) for item in (ids if isinstance(ids, Iterable) else [ids])]}
        if which.get("ids") == []:
            return []
        rows = yield from self.call("unpark", False, subscription=subscription, **which)
        return [row["item"] for row in rows]

    def ask(self, to: str, text: str, sender: str | None, wait: Duration) -> Steps[str | None]:
        if not seconds(wait) > 0:
            raise Invalid(f"wait {wait} leaves no time for an answer; give a second or more, or call send", "invalid")
        done = yield from self.call("send", False, to=to, text=text, wait=whole_seconds(wait), **{"as": sender})
        if "from" not in done:
            return None
        return str(done.get("answer", ""))

    def write(self, method: str, **params: Any) -> Steps[Item]:
        done = yield from self.call(method, False, **params)
        return Item(done["id"], done.get("scheduled", 0), done.get("duplicate", False))


def new_id() -> str:
    """Return an id with which a second try stores nothing twice. The time in front keeps the index in order."""
    return f"{time.time_ns():x}{os.urandom(8).hex()}"


def item_of(row: dict[str, Any], dedupe: str | None) -> Item:
    return Item(row.get("id", 0), row.get("scheduled", 0), bool(dedupe) and row["duplicate"])


def find() -> str:
    """Find the program: beside Python, where a wheel puts it, or else on PATH."""
    beside = os.pathsep.join([sysconfig.get_path("scripts"), os.path.dirname(sys.executable)])
    found = os.environ.get("TUNDISH_PROGRAM") or shutil.which("tundish", path=beside) or shutil.which("tundish")
    # pip install --user puts it into a folder that PATH may lack.
    found = found or shutil.which("tundish", path=sysconfig.get_path("scripts", sysconfig.get_preferred_scheme("user")))
    if not found:
        raise Error("there is no program tundish beside Python or on PATH; install it, or give program=")
    return anchored(found)


def check(answer: dict[str, Any], program: str | None) -> None:
    """Refuse a program of another version: a package named tundish replaces ours."""
    own = installed_version()  # None if the package runs from its sources
    theirs = str(answer.get("version"))
    if own is not None and _release(own) != _release(theirs):
        raise Error(f"{program} has version {theirs}, and tundish-go has {own}; install tundish-go again")
    if _release(theirs) < OLDEST_PROGRAM:
        oldest = ".".join(map(str, OLDEST_PROGRAM))
        raise Error(f"{program} has version {theirs}, but this package needs {oldest} or newer; upgrade the program")


def _release(version: str) -> tuple[int, ...]:
    """Return the major and the minor number of a version, or nothing if it has none."""
    found = re.search(r"(\d+)\.(\d+)", version)
    return tuple(map(int, found.groups())) if found else ()


def installed_version() -> str | None:
    """Return the version of tundish-go. importlib.metadata would take longer to import than the program to start."""
    for folder in sys.path:
        with contextlib.suppress(OSError):  # it is missing, or an archive
            for name in os.listdir(folder or "."):
                if name.startswith("tundish_go-") and name.endswith(".dist-info"):
                    return name.removeprefix("tundish_go-").removesuffix(".dist-info")
    return None
