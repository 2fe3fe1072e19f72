"""An environment variable that is not set does not choose the personal inbox."""

from __future__ import annotations

import functools
import pathlib
from typing import Any

import pytest

import tundish

ENTRY_POINTS = [tundish.open, tundish.open_async, tundish.Box, tundish.AsyncBox]


# Rules: PY-8.5
@pytest.mark.parametrize("entry_point", [*ENTRY_POINTS, functools.partial(tundish.publish, "q", 1)])
@pytest.mark.parametrize("argument", ["database", "db"])
def test_none_is_refused(entry_point: Any, argument: str) -> None:
    with pytest.raises(tundish.Invalid, match="the database is None"):
        entry_point(**{argument: None}, program="never-started")


# Rules: PY-8.5
@pytest.mark.parametrize("entry_point", ENTRY_POINTS)
def test_database_may_be_left_out(entry_point: Any) -> None:
    assert entry_point()._core.launch.arguments == ["rpc"]


# Rules: PY-8.5
def test_none_is_accepted_if_another_argument_names_the_database(path: pathlib.Path) -> None:
    config = path.with_name("c.yml")
    config.write_text(f"format: 1\ndatabase: '{path}'\n")
    with tundish.open(None, config=config) as box:
        assert box.publish("q", 1).id == 1
    with tundish.open(None, db=path) as box:
        assert box.publish("q", 2).id == 2
