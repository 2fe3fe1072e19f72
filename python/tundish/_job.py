"""What became of a job."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Any, Literal

from ._steps import Core, Steps


@dataclass(frozen=True, kw_only=True)
class Job:
    """An item with what has become of it. id is 0 while it waits for its time.

    states has its state in each worker's subscription, by name. "skipped" means that it has
    expired, or that a filter or a seek has passed over it. errors has its last error in each
    subscription in which it has failed and is not done. A subscription is missing from states
    until its first worker has started.
    """

    id: int
    queue: str
    key: str | None
    payload: Any
    states: dict[str, Literal["waiting", "running", "retrying", "done", "dead", "skipped"]]
    errors: dict[str, str]


def find_job(core: Core, **which: int | str) -> Steps[Job]:
    row = yield from core.call("job", True, **which)
    queue = row["queue"]
    states = {_consumer_name(name, queue): state for name, state in row.pop("states").items()}
    errors = {_consumer_name(failure["subscription"], queue): failure["error"] for failure in row.pop("failures", ())}
    return Job(states=states, errors=errors, **row)


def _consumer_name(subscription: str, queue: str) -> str:
    """Return the name that was passed to consume.

    If that already read another queue, the subscription is NAME.QUEUE-HASH (LIB-2.7). Both parts can
    have dots, so the hash says where the name ends.
    """
    name = subscription
    while name := name.rpartition(".")[0]:
        if subscription.endswith("-" + _fnv1a(f"{name} {queue}")):
            return name
    return subscription


def _fnv1a(text: str) -> str:
    value = 0x811C9DC5
    for byte in text.encode():
        value = (value ^ byte) * 0x01000193 % 2**32
    return f"{value:08x}"
