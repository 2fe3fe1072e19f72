"""What happens to the child at forks and ends."""

from __future__ import annotations

import gc
import http.client
import multiprocessing
import os
import pathlib
import re
import signal
import subprocess
import sys
import threading
from concurrent.futures import ThreadPoolExecutor

import pytest
from conftest import Command, gone, payloads, python, wait_until

import tundish


def child(box: tundish.Box) -> int:
    """Return the process that serves a box."""
    assert box._core.child is not None
    return box._core.child.process.pid


# Rules: PY-3.4
def test_killed_child_is_started_again(path: pathlib.Path, command: Command) -> None:
    with tundish.open(path, name="w") as box:
        box.publish("q", 0)
        first = child(box)
        os.kill(first, signal.SIGKILL)
        wait_until(lambda: gone(first))
        box.publish("q", 1)
        stored = 2

        def kill() -> None:
            for _ in range(10):
                enough = stored + 3  # so that no call meets two kills, and the last child was replaced
                wait_until(lambda: stored >= enough)
                os.kill(child(box), signal.SIGKILL)

        killer = threading.Thread(target=kill)
        killer.start()
        while killer.is_alive():
            box.publish("q", stored)
            stored += 1
        killer.join()
    assert payloads(command) == list(range(stored))


# Rules: PY-3.4
def test_lost_answer_stores_nothing_twice(tmp_path: pathlib.Path, path: pathlib.Path, command: Command) -> None:
    """A child stores what it was told, and is killed before anybody reads its answer."""
    program = tmp_path / "program"
    program.write_text(
        f'#!/bin/sh\nif rm "{tmp_path}/lose"; then\n'
        '"$TUNDISH_PROGRAM" "$@" | { read -r version; echo "$version"; read -r answer; kill -9 0; }\n'
        'else exec "$TUNDISH_PROGRAM" "$@"; fi 2>/dev/null\n'
    )
    program.chmod(0o755)
    (tmp_path / "lose").touch()
    with tundish.open(path, name="w", program=str(program)) as box:
        assert box.publish("q", "once") == tundish.Item(1)
        box.close()
        (tmp_path / "lose").touch()
        with pytest.raises(tundish.Error, match="ended before it answered") as unknown:
            box.send("v", "hello")
        assert unknown.value.code == "unknown"
    assert payloads(command) == ["once"] and command("list", "mail:v").count("\n") == 1


# Rules: PY-3.2
def test_fork_has_a_child_of_its_own(path: pathlib.Path, command: Command) -> None:
    with tundish.open(path, name="w") as box:
        box.publish("q", 0)
        for n in range(1, 4):
            pid = os.fork()
            if pid == 0:
                code = 1
                try:
                    box.publish("q", n)
                    code = 0
                finally:
                    os._exit(code)
            assert os.waitpid(pid, 0)[1] == 0
        box.publish("q", 4)
    assert payloads(command) == [0, 1, 2, 3, 4]


boxes: dict[str, tundish.Box] = {}


def publish_in_pool(path: str, n: int) -> int:
    """Publish with the box that was there before a fork, or with a new one."""
    return boxes.setdefault(path, tundish.open(path, name="w")).publish("q", n).id


# Rules: PY-3.2
@pytest.mark.parametrize("method", ["fork", "spawn"])
def test_pool(path: pathlib.Path, command: Command, method: str) -> None:
    publish_in_pool(str(path), 0)
    with multiprocessing.get_context(method).Pool(4) as pool:
        ids = pool.starmap(publish_in_pool, [(str(path), n) for n in range(1, 101)], chunksize=1)
    boxes.pop(str(path)).close()
    assert sorted(ids) == list(range(2, 102)) and sorted(payloads(command), key=str) == sorted(range(101), key=str)


APP = """
import os, tundish
box = tundish.open(name="w")
box.publish("q", "before the workers")

def app(environ, start_response):
    item = box.publish("q", environ["PATH_INFO"])
    start_response("200 OK", [])
    return [f"{os.getpid()} {box._core.child.process.pid} {item.id}".encode()]
"""


# Rules: PY-3.2
def test_gunicorn_with_preload(tmp_path: pathlib.Path, path: pathlib.Path, command: Command) -> None:
    (tmp_path / "web.py").write_text(APP.replace("open(", f"open({str(path)!r}, "))
    serve = [sys.executable, "-m", "gunicorn", "--preload", "--workers=4", "--bind=127.0.0.1:0", "web:app"]
    server = subprocess.Popen(serve, cwd=tmp_path, stderr=subprocess.PIPE, text=True)
    try:
        assert server.stderr is not None
        port = next(int(found[1]) for line in server.stderr if (found := re.search(r"127\.0\.0\.1:(\d+)", line)))

        def get(n: int) -> list[int]:
            to = http.client.HTTPConnection("127.0.0.1", port, timeout=60)
            to.request("GET", f"/{n}")
            answer = to.getresponse().read()
            to.close()
            return [int(word) for word in answer.split()]

        answers: list[list[int]] = []
        with ThreadPoolExecutor(8) as clients:
            while len({worker for worker, _, _ in answers}) < 4:
                answers += clients.map(get, range(len(answers), len(answers) + 40))
    finally:
        server.terminate()
        server.communicate()
    assert server.returncode == 0
    assert len({child for _, child, _ in answers}) == 4
    assert sorted(payloads(command)) == sorted(["before the workers", *(f"/{n}" for n in range(len(answers)))])
    for _, pid, _ in answers:
        wait_until(lambda: gone(pid))


# Rules: PY-3.1
def test_end_of_the_program(path: pathlib.Path, command: Command) -> None:
    """The box is open, and a thread waits in it."""
    code = """
threading.Thread(target=lambda: next(box.pull('news', wait=600)), daemon=True).start()
while not box._core.child or not box._core.child.calls: pass
print(box._core.child.process.pid)
"""
    done = python(code, path)
    assert (done.stderr, done.returncode) == ("", 0)
    assert gone(int(done.stdout))
    done = python("box.publish('q', 1); print(box._core.child.process.pid, flush=True); os._exit(0)", path)
    wait_until(lambda: gone(int(done.stdout)))


# Rules: PY-3.1
def test_forgotten_box(path: pathlib.Path, command: Command) -> None:
    for _ in range(3):
        box = tundish.open(path, name="w")
        box.publish("q", 1)
        pid = child(box)
        del box
        gc.collect()
        wait_until(lambda: gone(pid))


# Rules: PY-3.1
def test_closed_box_keeps_no_descriptor(path: pathlib.Path, command: Command) -> None:
    code = """
before = os.listdir('/dev/fd')
for n in range(3):
    with box:
        box.publish('q', 'x' * 5000)
assert os.listdir('/dev/fd') == before
"""
    done = python(code, path)
    assert (done.stderr, done.returncode) == ("", 0)


# Rules: PY-5.2
def test_program_of_a_user_install(tmp_path: pathlib.Path, path: pathlib.Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """As after pip install --user, where PATH lacks its folder."""
    (tmp_path / "bin").mkdir()
    (tmp_path / "bin/tundish").symlink_to(os.environ["TUNDISH_PROGRAM"])
    monkeypatch.delenv("TUNDISH_PROGRAM")
    monkeypatch.setenv("PYTHONUSERBASE", str(tmp_path))
    monkeypatch.setenv("PATH", str(tmp_path / "none"))
    done = python("print(box.publish('q', 1).id)", path)
    assert (done.stdout, done.stderr) == ("1\n", "")


# Rules: PY-8.3
@pytest.mark.parametrize("option", [{"database": "t.db"}, {"config": "c.yml"}])
def test_relative_paths_outlast_a_change_of_folder(
    tmp_path: pathlib.Path, command: Command, monkeypatch: pytest.MonkeyPatch, option: dict[str, str]
) -> None:
    (tmp_path / "c.yml").write_text("format: 1\ndatabase: t.db\n")
    (tmp_path / "program").symlink_to(os.environ["TUNDISH_PROGRAM"])
    (tmp_path / "checkout").mkdir()
    monkeypatch.chdir(tmp_path)
    with tundish.open(program="./program", **option) as box:
        monkeypatch.chdir("checkout")
        box.publish("q", 1)
    assert (payloads(command), os.listdir()) == ([1], [])


# Rules: PY-8.3
def test_only_a_relative_path_needs_its_folder(
    tmp_path: pathlib.Path, path: pathlib.Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    (tmp_path / "release").mkdir()
    monkeypatch.chdir(tmp_path / "release")
    with tundish.open(path) as absolute, tundish.open("t.db") as relative:
        monkeypatch.chdir(tmp_path)
        os.rmdir("release")
        assert absolute.publish("q", 1).id == 1
        with pytest.raises(tundish.Error, match=r"No such file.*release"):
            relative.publish("q", 2)
