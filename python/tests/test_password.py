"""An address with a password opens, and the password stays private."""

from __future__ import annotations

import os
import pathlib
import shutil
import subprocess
import tempfile
import traceback
from collections.abc import Iterator
from urllib.parse import quote

import pytest

import tundish
from tundish._launch import DATABASE_VARIABLE, may_have_password

SECRET = "quince"
PASSWORD = SECRET + " @:/?%"


@pytest.fixture
def socket_folder() -> Iterator[str]:
    """Run a PostgreSQL whose user app needs PASSWORD."""
    initdb = shutil.which("initdb") or max(pathlib.Path("/usr/lib/postgresql").glob("*/bin/initdb"), default=None)
    if not initdb:
        pytest.skip("PostgreSQL is not installed")
    pg_ctl = pathlib.Path(initdb).with_name("pg_ctl")
    user = "nobody" if os.getuid() == 0 else None  # the server refuses root

    with tempfile.TemporaryDirectory(dir="/tmp") as folder:  # a socket's path must be short

        def run(*command: str | pathlib.Path) -> None:
            subprocess.run([*command, "-D", "data"], cwd=folder, user=user, check=True)

        pathlib.Path(folder, "password").write_text(PASSWORD)
        if user:
            shutil.chown(folder, user)
        run(initdb, "--no-sync", "--no-locale", "-EUTF8", "-Uapp", "--auth=scram-sha-256", "--pwfile=password")
        run(pg_ctl, "start", "--log=log", "-o", f"-F -h '' -k {folder}")
        yield folder
        run(pg_ctl, "stop", "--mode=immediate")


@pytest.fixture
def arguments(tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch) -> pathlib.Path:
    """A file that gets the arguments of each child."""
    log, program = tmp_path / "arguments", tmp_path / "program"
    program.write_text(f'#!/bin/sh\necho "$@" >>"{log}"\nexec "{os.environ["TUNDISH_PROGRAM"]}" "$@"\n')
    program.chmod(0o755)
    monkeypatch.setenv("TUNDISH_PROGRAM", str(program))
    return log


def refusal_of(database: str) -> str:
    with tundish.open(database) as box, pytest.raises(tundish.Error) as refused:
        box.publish("q", 1)
    return "".join(traceback.format_exception(refused.value))


# Rules: PY-8.4
@pytest.mark.long
def test_worker_logs_in_privately(
    socket_folder: str, arguments: pathlib.Path, caplog: pytest.LogCaptureFixture
) -> None:
    place, password = f"/postgres?host={socket_folder}", quote(PASSWORD, safe="")
    with tundish.open(f"postgres://app@{place}&password={password}") as box:
        item = box.publish("q", 1)
    with tundish.open(f"postgres://app:{password}@{place}") as box:
        box.consume("jobs", lambda _: box.close(), queue="q")
        assert box.job(item).states == {"jobs": "done"}

    refusal = refusal_of(f"postgres://app:{SECRET}@{place}")
    assert "does not accept the user with the password" in refusal
    assert SECRET not in repr([refusal, arguments.read_text(), caplog.text, os.environ, box, vars(box._core)])


WRONG_ADDRESSES = [
    ("postgres:/app:{}@/shop", "neither a path nor an address"),
    ("dbname=shop password = {}", "a connection string"),
    ("postgresql+asyncpg://app:{}@/shop", "not a supported database"),
    ("postgres://app:{}?x@/shop", "cannot be separated"),
]


# Rules: PY-8.4
@pytest.mark.parametrize("form, cause", WRONG_ADDRESSES)
def test_wrong_address_stays_private(
    form: str, cause: str, arguments: pathlib.Path, caplog: pytest.LogCaptureFixture
) -> None:
    refusal = refusal_of(form.format(SECRET))
    assert cause in refusal
    assert SECRET not in refusal + arguments.read_text() + caplog.text


def test_only_a_possible_password_leaves_the_arguments() -> None:
    for database in "jobs.db", "passwords/a@b.db", "postgres://app@db:5432/shop?schema=jobs":
        assert not may_have_password(database)
    for database in "postgres://app://x@db", "postgres://db?%70assword=x", "Password=x":
        assert may_have_password(database)


def test_path_that_resembles_a_login_opens(tmp_path: pathlib.Path) -> None:
    tundish.publish("q", 1, db=tmp_path / "a:b@c.db")
    assert (tmp_path / "a:b@c.db").exists()


# Rules: PY-8.4
def test_variable_alone_chooses_no_database(path: pathlib.Path, monkeypatch: pytest.MonkeyPatch) -> None:
    config = path.with_name("c.yml")
    config.write_text(f"format: 1\ndatabase: {path.name}\n")
    monkeypatch.setenv(DATABASE_VARIABLE, str(path.with_name("other.db")))

    tundish.publish("q", 1, config=config)
    assert path.exists()
