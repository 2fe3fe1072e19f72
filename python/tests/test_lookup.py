"""A program asks what became of a prompt."""

from __future__ import annotations

import asyncio
import json
import os
import pathlib
import subprocess
from datetime import datetime, timezone

import pytest

import tundish


def outbox(path: pathlib.Path, *words: str) -> str:
    command = [os.environ["TUNDISH_PROGRAM"], "--db", str(path), "--now", "1000", "outbox", *words]
    return subprocess.run(command, capture_output=True, text=True, check=True).stdout


# Rules: PY-7.15
def test_lookup_tells_the_states_of_a_prompt_apart(path: pathlib.Path) -> None:
    at = datetime.fromtimestamp(1000, timezone.utc)
    first, second = (
        json.loads(outbox(path, "accept", "web", "s", "hello", "--id", name, "--json"))["id"] for name in ("m1", "m2")
    )
    with tundish.open(path) as box:
        assert box.lookup("web", "s", "m1") == tundish.Fate(state="waiting", id=first, accepted_at=at, status="pending")
        outbox(path, "run", "--once", "--deliver", "inbox:q")
        outbox(path, "dismiss", second)
        assert box.lookup("web", "s", "m1") == tundish.Fate(state="delivered", id=first, accepted_at=at, ended_at=at)
        assert box.lookup("web", "s", "m2").state == "dismissed"
        with pytest.raises(tundish.Invalid, match="client message id"):
            box.lookup("web", "s", "")


# Rules: PY-7.15
def test_lookup_of_an_unknown_prompt_stores_nothing(path: pathlib.Path) -> None:
    async def ask() -> tundish.Fate:
        async with tundish.open_async(path) as box:
            return await box.lookup("web", "s", "m1")

    assert asyncio.run(ask()) == tundish.Fate(state="unknown")
    assert not path.exists()
