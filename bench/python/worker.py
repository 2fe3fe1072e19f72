"""The worker in Python. worker.go starts it, and describes its output."""

import json
import sys
import threading
import time

package, program, config, database, jobs, threads = sys.argv[1:]
sys.path.insert(0, package)

import tundish  # noqa: E402

starts: list[int] = []
counting = threading.Lock()


def handle(job: tundish.Delivery) -> None:
    with counting:
        starts.append(time.time_ns())
        if len(starts) == 1:
            print(json.dumps(starts), flush=True)
        if len(starts) == int(jobs):
            box.close()


with tundish.open(database, program=program, config=config) as box:
    box.consume("work", handle, queue="jobs", workers=int(threads))
print(json.dumps(starts), flush=True)
