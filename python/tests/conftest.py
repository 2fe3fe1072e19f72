"""All tests run the real program, which TUNDISH_PROGRAM names."""

from __future__ import annotations

import fnmatch
import json
import os
import pathlib
import pwd
import subprocess
import sys
import time
from collections.abc import Callable
from typing import Any

import pytest

Command = Callable[..., str]


def pytest_configure() -> None:
    """Hide the contributor's variables and configuration, as internal/test/isolated does for Go."""
    listed = pathlib.Path(__file__).parents[2] / "internal/test/isolated/variables.txt"
    patterns = [word for line in listed.read_text().splitlines() for word in line.partition("#")[0].split()]

    def is_listed(word: str) -> bool:
        return any(fnmatch.fnmatchcase(word, pattern) for pattern in patterns)

    for name in list(os.environ):
        if is_listed(name) and not is_listed("!" + name):
            del os.environ[name]
    try:
        home = pwd.getpwuid(os.getuid()).pw_dir
    except KeyError:
        home = os.path.expanduser("~")
    os.environ["TUNDISH_TEST_HIDDEN_FOLDER"] = str(pathlib.Path(home, ".config", "tundish"))


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.addoption("--short", action="store_true", help="skip the long tests, as make test does")


def pytest_collection_modifyitems(config: pytest.Config, items: list[pytest.Item]) -> None:
    """Skip the long tests instead of deselecting them, so that make test can count and name them."""
    for item in items:
        if config.getoption("--short") and item.get_closest_marker("long"):
            item.add_marker(pytest.mark.skip(reason="a long test"))


@pytest.fixture
def path(tmp_path: pathlib.Path) -> pathlib.Path:
    return tmp_path / "t.db"


@pytest.fixture
def command(path: pathlib.Path) -> Command:
    """Run a command on the database, in which w and v share s, and w has news."""

    def run(*args: str) -> str:
        program = [os.environ["TUNDISH_PROGRAM"], "--db", str(path)]
        return subprocess.run([*program, *args], check=True, capture_output=True, text=True).stdout

    run("subscribe", "s", "--as", "w", "--queue", "q", "--share", "one", "--consume", "on-ack")
    run("subscribe", "s", "--as", "v")
    run("subscribe", "news", "--as", "w", "--queue", "q")
    return run


def wait_until(done: Callable[[], bool]) -> None:
    until = time.monotonic() + 60
    while not done():
        assert time.monotonic() < until
        time.sleep(0.005)


def gone(pid: int) -> bool:
    """Report whether a process has ended, and its parent knows."""
    try:
        os.kill(pid, 0)
    except ProcessLookupError:
        return True
    return False


def payloads(command: Command) -> list[Any]:
    return [json.loads(line)["payload"] for line in command("list", "q", "--limit", "-1").splitlines()]


def python(code: str, path: pathlib.Path) -> subprocess.CompletedProcess[str]:
    """Run a program of its own, which has a box; a forgotten pipe or process makes it fail."""
    begin = f"import os, select, signal, threading, time, tundish\nbox = tundish.open({str(path)!r}, name='w')\n"
    run = [sys.executable, "-X", "dev", "-W", "error", "-c", begin + code]
    return subprocess.run(run, capture_output=True, text=True, timeout=60, start_new_session=True)
