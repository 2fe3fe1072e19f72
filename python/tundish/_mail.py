"""What a pull yields."""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import Any

from ._run import _await, _run
from ._steps import Core, Steps
from ._values import Duration


@dataclass(frozen=True)
class _Mail:
    """An item that was delivered.

    payload is the JSON value that was published; one that is nested more than 64 deep, or has a
    number beyond a float, is its JSON text. text is what an agent would read, and truncated says
    that it was shortened; payload is always whole. attempt counts the leases on the item from 1,
    and is 0 if the subscription does not lease.
    """

    id: int
    queue: str
    key: str | None
    payload: Any
    text: str
    _of: tuple[Core, str, str | None] = field(repr=False, compare=False)
    attempt: int = field(default=0, compare=False)
    truncated: bool = field(default=False, repr=False, compare=False)

    def _claim(self, core: Core, method: str, again: bool, **more: Duration | None) -> Steps[Any]:
        _, subscription, subscriber = self._of
        if self.attempt and method != "ack":  # workers can share a name
            more["attempt"] = self.attempt
        return core.call(method, again, ids=[self.id], subscription=subscription, **{"as": subscriber}, **more)


class Mail(_Mail):
    __doc__ = _Mail.__doc__

    def ack(self, note: str | None = None) -> None:
        """Take responsibility for the item. If somebody else has it, that raises Leased."""
        _run(self._of[0], lambda core: self._claim(core, "ack", True, note=note))

    def nack(self, delay: Duration | None = None, *, reason: str | None = None) -> None:
        """Give a leased item back: others get it at once, or after this many seconds, or "10m".

        reason is kept as its last error. If another worker has it by now, that raises Leased.
        """
        _run(self._of[0], lambda core: self._claim(core, "nack", False, delay=delay, reason=reason))

    def extend(self, lease: Duration) -> None:
        """Hold a leased item for this many seconds from now on, or for a time such as "1h"."""
        _run(self._of[0], lambda core: self._claim(core, "extend", True, lease=lease))


class AsyncMail(_Mail):
    __doc__ = _Mail.__doc__

    async def ack(self, note: str | None = None) -> None:
        """Like Mail.ack."""
        await _await(self._claim(self._of[0], "ack", True, note=note))

    async def nack(self, delay: Duration | None = None, *, reason: str | None = None) -> None:
        """Like Mail.nack."""
        await _await(self._claim(self._of[0], "nack", False, delay=delay, reason=reason))

    async def extend(self, lease: Duration) -> None:
        """Like Mail.extend."""
        await _await(self._claim(self._of[0], "extend", True, lease=lease))


def _fields(core: Core, subscription: str, subscriber: str | None, row: dict[str, Any]) -> tuple[Any, ...]:
    of = core, subscription, subscriber
    attempt, truncated = row.get("attempt", 0), row.get("truncated", False)
    return row["item"], row["queue"], row["key"], row["payload"], row["text"], of, attempt, truncated
