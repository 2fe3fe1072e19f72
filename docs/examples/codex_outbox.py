"""A receiver and a verifier for the outbox, on `codex app-server`. A prompt's session is the id of a thread.

    outbox:
      drain: 10m  # how long a turn may go on after the worker gets SIGTERM
      routes:
        - deliver: exec:python3 codex_outbox.py send
          verify: exec:python3 codex_outbox.py verify
          order: strict

The receiver exits when the turn has ended. A prompt whose turn was cut off by a crash is not sent again.
"""

import json
import subprocess
import sys
import traceback
from typing import Any

UNKNOWN_OUTCOME = 76

entry = json.load(sys.stdin)
thread = {"threadId": entry["sessionID"]}
server = subprocess.Popen(["codex", "app-server"], stdin=subprocess.PIPE, stdout=subprocess.PIPE, encoding="utf-8")


def write(**message: object) -> None:
    print(json.dumps(message), file=server.stdin, flush=True)


def read() -> Any:
    assert server.stdout
    message = json.loads(server.stdout.readline())
    if "method" in message and "id" in message:  # a request, such as for an approval
        write(id=message["id"], error={"code": -32601, "message": "nobody is here to answer"})
    return message


def call(method: str, **params: object) -> Any:
    write(id=method, method=method, params=params)
    while (message := read()).get("id") != method:
        pass
    if "error" in message:
        sys.exit(message["error"]["message"])  # a refusal, so nothing has arrived
    return message["result"]


def send() -> None:
    call("thread/resume", **thread)
    try:
        text = {"type": "text", "text": entry["text"]}
        turn = call("turn/start", **thread, clientUserMessageId=entry["id"], input=[text])["turn"]
        while (event := read()).get("method") != "turn/completed" or event["params"]["turn"]["id"] != turn["id"]:
            pass  # pass the events on to your user here
    except Exception:
        traceback.print_exc()
        sys.exit(UNKNOWN_OUTCOME)


def has_arrived() -> bool:
    cursor = None
    while True:
        page = call("thread/turns/list", **thread, itemsView="full", cursor=cursor)
        if any(item.get("clientId") == entry["id"] for turn in page["data"] for item in turn["items"]):
            return True
        if not (cursor := page["nextCursor"]):
            return False


with server:
    call("initialize", clientInfo={"name": "outbox", "version": "1"})
    write(method="initialized")
    if sys.argv[1] == "send":
        send()
    else:
        print("delivered" if has_arrived() else "absent")
