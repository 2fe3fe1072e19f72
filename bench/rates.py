"""Measures how many jobs a second Python publishes and handles, on both builds in turn.

After make build-cgo build-wasm: PYTHONPATH=python python3 bench/rates.py
"""

from __future__ import annotations

import os
import statistics
import tempfile
import threading
import time

import tundish

EVENT = {"action": "opened", "number": 42, "text": "x" * 160}
JOBS = 3000
ROUNDS = 5
WORKERS = 16


def publish_rate(box: tundish.Box) -> float:
    """Publish the jobs one by one, and return how many that makes a second."""
    box.subscribe("worker", queue="jobs", share="one", consume="on-ack")

    begin = time.perf_counter()
    for _ in range(JOBS):
        box.publish("jobs", EVENT)
    return JOBS / (time.perf_counter() - begin)


def handling_rate(box: tundish.Box) -> float:
    """Handle the jobs and close the box, and return how many that makes a second."""
    handled: set[int] = set()
    finished = threading.Event()

    def handle(job: tundish.Delivery) -> None:
        handled.add(job.id)
        if len(handled) == JOBS:
            finished.set()

    worker = threading.Thread(target=lambda: box.consume("worker", handle, workers=WORKERS))
    begin = time.perf_counter()
    worker.start()
    if not finished.wait(timeout=120):
        raise TimeoutError(f"only {len(handled)} of {JOBS} jobs were handled")

    box.close()
    worker.join()
    return JOBS / (time.perf_counter() - begin)


def main() -> None:
    builds = ("cgo", "wasm")
    published: dict[str, list[float]] = {build: [] for build in builds}
    handled: dict[str, list[float]] = {build: [] for build in builds}

    for _ in range(ROUNDS):
        for build in builds:
            program = os.path.abspath(f"bin/tundish-{build}")
            with (
                tempfile.TemporaryDirectory() as folder,
                tundish.open(os.path.join(folder, "t.db"), name="me", program=program) as box,
            ):
                published[build].append(publish_rate(box))
                handled[build].append(handling_rate(box))

    print("| build | publishes a second | jobs a second |\n|---|---:|---:|")
    for build in builds:
        print(f"| {build} | {statistics.median(published[build]):,.0f} | {statistics.median(handled[build]):,.0f} |")


main()
