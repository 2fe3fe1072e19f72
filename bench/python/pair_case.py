"""One run for pair.py. It prints the number of items, the seconds that they took, and the seconds of processor time.

It imports as little as possible before it starts the clock, because the import of tundish is measured too.
"""

import os
import resource
import sys
import time

case, program, database, config = sys.argv[1:]

EVENT = {"action": "opened", "number": 42, "text": "x" * 160}
BATCH = 1000


def webhook() -> dict[str, object]:
    """Return about 10 KB, in the same form as webhook in rate.go."""
    details: dict[str, object] = {}
    for i in range(31):
        details[f"part{i}_url"] = f"https://api.example.com/repos/acme/shop/part{i}{{/number}}"
        details[f"part{i}_count"] = i
        details[f"has_part{i}"] = True
    return {"action": "opened", "issue": details, "repository": details, "sender": details}


def processor_time() -> float:
    """Return the seconds that this process and its ended children have used."""
    children = resource.getrusage(resource.RUSAGE_CHILDREN)
    return time.process_time() + children.ru_utime + children.ru_stime


def publish(payload: object, items: int) -> tuple[int, float]:
    begin = time.perf_counter()
    for _ in range(items):
        box.publish("jobs", payload)
    return items, time.perf_counter() - begin


def publish_batches(batches: int) -> tuple[int, float]:
    begin = time.perf_counter()
    for _ in range(batches):
        box.publish_many("jobs", [EVENT] * BATCH)
    return batches * BATCH, time.perf_counter() - begin


def work(jobs: int) -> tuple[int, float]:
    """The time runs from the first handler's start to the last one's."""
    starts = []

    def handle(_: object) -> None:
        starts.append(time.perf_counter())
        if len(starts) == jobs:
            box.close()

    box.publish_many("jobs", [EVENT] * jobs)
    box.consume("worker", handle)
    return jobs - 1, starts[-1] - starts[0]


processor_begin = processor_time()

import tundish  # noqa: E402

with tundish.open(database, name="me", program=os.path.abspath(program), config=config) as box:
    if case != "start":
        box.subscribe("worker", queue="jobs", share="one", consume="on-ack")
    items, seconds = {
        "small": lambda: publish(EVENT, 2000),
        "large": lambda: publish(webhook(), 1000),
        "worker": lambda: work(2000),
        "batches": lambda: publish_batches(15),
        "start": lambda: publish(EVENT, 1),
    }[case]()

print([items, seconds, processor_time() - processor_begin])
