"""The programs of the guides run as they stand there."""

from __future__ import annotations

import contextlib
import functools
import json
import os
import pathlib
import re
import shlex
import signal
import sqlite3
import subprocess
import sys
import threading
from typing import Any

import pytest
from conftest import wait_until
from websockets.sync.server import ServerConnection, serve

import tundish

ROOT = pathlib.Path(__file__).parents[2]


def blocks(page: str, kind: str) -> list[str]:
    return re.findall(rf"^```{kind}\n(.*?)^```", (ROOT / page).read_text(), re.DOTALL | re.MULTILINE)


@pytest.fixture
def home(tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch) -> pathlib.Path:
    """A folder in which tundish has a database of its own."""
    program = tmp_path / "bin" / "tundish"
    program.parent.mkdir()
    program.write_text(f'#!/bin/sh\nexec "{os.environ["TUNDISH_PROGRAM"]}" --config "{tmp_path}/c.yml" "$@"\n')
    program.chmod(0o755)
    (tmp_path / "c.yml").write_text("format: 1\ndatabase: t.db\n")
    monkeypatch.setenv("TUNDISH_PROGRAM", str(program))
    monkeypatch.setenv("PATH", f"{program.parent}:{os.environ['PATH']}")
    monkeypatch.chdir(tmp_path)
    return tmp_path


def run(*command: str, notes: str = "") -> str:
    done = subprocess.run(command, capture_output=True, text=True)
    assert (done.stderr, done.returncode) == (notes, 0)
    return done.stdout


def checked(home: pathlib.Path, program: str) -> str:
    """Return the path of a program that mypy accepts."""
    path = home / "program.py"
    path.write_text(program)
    run(sys.executable, "-m", "mypy", "--strict", "--no-error-summary", str(path))
    return str(path)


# Rules: PY-1.1
def test_readme(home: pathlib.Path) -> None:
    (command,) = blocks("python/README.md", "sh")
    run("sh", "-euc", command)
    tour, tasks = blocks("python/README.md", "python")
    unread = "nobody has read mail as reviewer yet; the message waits\n"
    assert run(sys.executable, checked(home, tour), notes=unread) == "published item 1\nweb\n"
    assert run(sys.executable, checked(home, tasks)) == '[ci#3] {"repo":"web","ok":true}\n'


def test_worker_of_the_main_readme(home: pathlib.Path) -> None:
    (program,) = blocks("README.md", "python")
    with subprocess.Popen([sys.executable, checked(home, program)], stdout=subprocess.PIPE) as worker:
        assert worker.stdout
        line = worker.stdout.readline()
        worker.terminate()
    assert line == b"ann\n"


def is_acked(item: str) -> bool:
    acks = json.loads(run("tundish", "show", item.strip(), "--json")).get("acks", [])
    return [ack["owner"] for ack in acks] == ["worker"]


# Rules: PY-7.1, PY-7.2, PY-8.1
def test_workers_of_the_guide(home: pathlib.Path) -> None:
    _, threads, tasks, *_, asker = blocks("docs/guides/python.md", "py")
    for program, stop, status in (threads, signal.SIGTERM, 0), (tasks, signal.SIGINT, -signal.SIGINT):
        for action in "closed", "opened":
            item = run("tundish", "publish", "github", json.dumps({"action": action, "issue": {"title": action}}))
        interactive = "import signal; signal.signal(signal.SIGINT, signal.default_int_handler)\n"
        with subprocess.Popen([sys.executable, "-c", interactive + program], stdout=subprocess.PIPE) as worker:
            assert worker.stdout
            line = worker.stdout.readline()
            if stop == signal.SIGINT and sys.version_info < (3, 11):  # there, Ctrl-C interrupts a running task
                wait_until(functools.partial(is_acked, item))
            worker.send_signal(stop)
            assert (line, worker.stdout.read(), worker.wait()) == (b"opened\n", b"", status)
        assert is_acked(item)
    with subprocess.Popen([sys.executable, "-c", asker], stdout=subprocess.PIPE) as asking:
        with tundish.open(name="fixer") as box:
            question = next(box.pull("mail:fixer", wait=60))
            box.reply(question.id, question.payload["text"] + " Yes.")
        assert asking.communicate()[0] == b"Roll back 8? Yes.\n"


def terminated_before(statement: str, program: str) -> str:
    """Return a program whose handler gets SIGTERM twice before a statement, and takes half a second after each."""
    assert program.count(statement) == 1
    pause = "await asyncio.sleep(0.5)" if "async def" in program else "time.sleep(0.5)"
    interrupted = program.replace(statement, 2 * f"os.kill(os.getpid(), signal.SIGTERM); {pause}; " + statement)
    return "import os, signal, time\n" + interrupted


# Rules: PY-7.2
@pytest.mark.long
def test_workers_finish_their_jobs_after_sigterm(home: pathlib.Path) -> None:
    _, threads, tasks, *_ = blocks("docs/guides/python.md", "py")
    with tundish.open() as box:
        for program in threads, tasks:
            item = box.publish("github", {"action": "opened", "issue": {"title": "slow"}})
            assert run(sys.executable, "-c", terminated_before("print(", program)) == "slow\n"
            assert box.job(item).states == {"new-issues": "done"}


def systemd_unit(home: pathlib.Path) -> dict[str, str]:
    """Return the settings of the guide's unit for outbox run."""
    (text,) = blocks("docs/guides/maintenance.md", "ini needs systemd")
    return dict(re.findall(r"(?m)^(\w+)=(.*)", text.replace("%h", str(home)).replace("%I", "outbox run")))


def test_systemd_unit_restarts_after_a_crash(tmp_path: pathlib.Path) -> None:
    """Go exits with 2 after a panic, as tundish does for an invalid configuration. So no code may prevent a restart."""
    unit = systemd_unit(tmp_path)
    assert unit["Restart"] == "on-failure"
    assert not {"RestartPreventExitStatus", "SuccessExitStatus"} & unit.keys()


@pytest.mark.long
def test_systemd_unit_finishes_its_send_after_sigterm(home: pathlib.Path) -> None:
    """The test stands in for systemd, which signals only the main process under KillMode=mixed."""
    unit = systemd_unit(home)
    assert unit["KillMode"] == "mixed"

    (home / ".local").symlink_to(home)
    (home / "bin/agent").write_text("#!/bin/sh\ntouch began; until [ -e finish ]; do sleep 0.1; done; sleep 1\n")
    (home / "bin/agent").chmod(0o755)
    (home / "c.yml").write_text("format: 1\ndatabase: t.db\noutbox: {routes: [{deliver: 'exec:agent'}]}\n")
    subprocess.run(["tundish", "outbox", "accept", "web", "ses_1", "run the tests"], check=True)

    command = ["env", f"HOME={home}", "PATH=/usr/bin:/bin", unit["Environment"], *shlex.split(unit["ExecStart"])]
    with subprocess.Popen(command) as service:
        try:
            wait_until((home / "began").exists)
        finally:
            service.terminate()
            (home / "finish").touch()
    assert (service.returncode, run("tundish", "outbox", "list", "--json")) == (0, "")


# Rules: PY-7.8
@pytest.mark.long
def test_fastapi_worker_finishes_its_job_after_sigterm(home: pathlib.Path) -> None:
    (program,) = (block for block in blocks("docs/guides/python.md", "py") if "FastAPI" in block)
    (home / "service.py").write_text(program)
    run("tundish", "publish", "orders", "7")
    command = [sys.executable, "-m", "uvicorn", "--host=127.0.0.1", "--port=0", "service:app"]
    with subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True) as server:
        assert server.stdout and server.stderr
        is_serving = any("running on" in line for line in server.stderr)
        began = server.stdout.readline()
        server.terminate()
        server.communicate()
    with tundish.open() as box:
        assert (is_serving, began, box.job(1).states) == (True, "billing order 7\n", {"billing": "done"})


DJANGO_PROJECT = {
    "settings.py": """
INSTALLED_APPS = ["shop"]
DATABASES = {"default": {"ENGINE": "django.db.backends.sqlite3", "NAME": "shop.db"}}
DEFAULT_AUTO_FIELD = "django.db.models.AutoField"
""",
    "shop/__init__.py": "",
    "shop/models.py": """
from django.db import models

class Order(models.Model):
    billed = models.BooleanField(default=False)
""",
    "place_orders.py": """
from django.db import transaction
from shop.jobs import bill_later
from shop.models import Order

for number, is_rolled_back in (7, False), (8, True):
    with transaction.atomic():
        bill_later(Order.objects.create(pk=number).pk)
        transaction.set_rollback(is_rolled_back)
""",
}


@pytest.mark.long
def test_django_worker_bills_only_the_committed_order(home: pathlib.Path, monkeypatch: pytest.MonkeyPatch) -> None:
    jobs, command = (block for block in blocks("docs/guides/python.md", "py") if "django" in block)
    command = terminated_before("Order.objects", command)
    for name, text in {**DJANGO_PROJECT, "shop/jobs.py": jobs, "shop/management/commands/bill.py": command}.items():
        (home / name).parent.mkdir(parents=True, exist_ok=True)
        (home / name).write_text(text)
    monkeypatch.setenv("DJANGO_SETTINGS_MODULE", "settings")
    manage = [sys.executable, "-m", "django"]
    run(*manage, "migrate", "--run-syncdb")
    run(*manage, "shell", "--command", "import place_orders")

    with tundish.open() as box, subprocess.Popen([*manage, "bill"]) as worker:
        try:
            worker.wait(60)
        finally:
            worker.kill()
        assert box.job(1).states == {"billing": "done"}

    with contextlib.closing(sqlite3.connect(home / "shop.db")) as shop:
        orders = shop.execute("SELECT id, billed FROM shop_order").fetchall()
    published = run("tundish", "list", "orders", "--jq", ".payload")
    assert (worker.returncode, orders, published) == (0, [(7, 1)], "7\n")


class Slack:
    """A socket that behaves as Slack's does. It notes what is stored when an answer comes."""

    def __init__(self) -> None:
        self.event = json.loads(run("tundish", "recipes", "slack"))
        self.stored: list[int] = []
        self.connections = 0
        self.done = threading.Event()

    def serve(self, socket: ServerConnection) -> None:
        self.connections += 1
        socket.send(json.dumps({"type": "hello", "num_connections": 1}))
        if self.connections == 1:
            self.send(socket, "Ev1", "envelope 1", 0)
            self.send(socket, "Ev1", "envelope 2", 1)
            socket.send(json.dumps({"type": "disconnect", "reason": "refresh_requested"}))
        else:
            self.send(socket, "Ev2", "envelope 3", 0)
            self.done.set()
        for _ in socket:
            pass

    def send(self, socket: ServerConnection, event: str, envelope: str, attempt: int) -> None:
        payload: dict[str, Any] = {**self.event, "event_id": event}
        message = {"type": "events_api", "envelope_id": envelope, "payload": payload, "retry_attempt": attempt}
        socket.send(json.dumps({**message, "accepts_response_payload": False}))
        assert json.loads(socket.recv(timeout=60)) == {"envelope_id": envelope}
        self.stored.append(run("tundish", "list", "slack").count("\n"))


# Rules: PY-6.1
def test_slack_socket(home: pathlib.Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """The address, which Slack's service would tell, is replaced. SIGTERM arrives during the last event."""
    run("tundish", "subscribe", "--as", "helper", "--recipe", "slack")
    short = blocks("docs/guides/python.md", "py")[0]
    (program,) = (block for block in blocks("docs/guides/webhooks.md", "py") if "slack_sdk" in block)
    run(sys.executable, "-c", short)
    program = program.replace("    box.publish(", '    if event["event_id"] == "Ev2": pass\n    box.publish(')
    (home / "slack_events.py").write_text(terminated_before("pass", program))
    slack = Slack()
    with serve(slack.serve, "127.0.0.1", 0) as server:
        threading.Thread(target=server.serve_forever).start()
        address = "ws://127.0.0.1:%d/" % server.socket.getsockname()[1]
        begin = (
            "from slack_sdk.socket_mode import SocketModeClient\n"
            f"SocketModeClient.issue_new_wss_url = lambda self: {address!r}\n"
            "import slack_events"
        )
        monkeypatch.setenv("SLACK_APP_TOKEN", "xapp-1")
        publisher = subprocess.Popen([sys.executable, "-c", begin])
        try:
            assert publisher.wait(60) == 0
            wait_until(slack.done.is_set)
        finally:
            publisher.kill()
            publisher.wait()
            server.shutdown()
    assert slack.stored == [1, 1, 2]
    text = run("tundish", "pull", "--due", "--as", "helper")
    assert re.findall(r"^\[slack#(\d)\] Slack: U07ANNA01 in C07BUILDS1.*login page fixed\?$", text, re.M) == ["2", "3"]
