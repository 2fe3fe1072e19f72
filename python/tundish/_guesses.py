"""Answers the method names that people know from the command line or from other queues."""

from __future__ import annotations

from typing import TYPE_CHECKING

_ADVICE = {
    "ack nack": "call that on an item that pull yields; consume does it for you",
    "list peek": "pull reads a subscription's items, and job tells of one; the command tundish list shows a queue",
    "enqueue put push": "call publish(queue, payload)",
    "dequeue get pop receive": "call subscribe and then pull, or give consume a handler",
    "retry": "call unpark(subscription)",
    "task": "write a plain function, and call consume(subscription, function, queue=queue)",
}

_MAIN_CALLS = (
    "a box's main calls are publish(queue, payload), consume(subscription, handler, queue=queue), "
    "subscribe(subscription, queue=queue), pull(subscription) and send(to, text)"
)


def unknown_in_module(name: str) -> AttributeError:
    """Return the error for a name that the module tundish lacks."""
    text = f"module 'tundish' has no attribute {name!r}"
    if name.startswith("_"):
        return AttributeError(text)
    return AttributeError(f"{text}; tundish.open() returns a box, and {_MAIN_CALLS}")


class AdvisesOnMethods:
    """Adds a remedy to the AttributeError of a box."""

    if not TYPE_CHECKING:  # or a type checker would accept every name

        def __getattr__(self, name: str) -> object:
            if name.startswith("_"):
                return object.__getattribute__(self, name)  # raises the usual error

            text = f"{type(self).__name__!r} object has no attribute {name!r}"
            for names, remedy in _ADVICE.items():
                if name in names.split():
                    raise AttributeError(f"{text}; {remedy}", name=None, obj=self)  # so Python adds no guess of its own
            raise AttributeError(f"{text}; {_MAIN_CALLS}")
