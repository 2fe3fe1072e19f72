"""A wheel from a checkout."""

from __future__ import annotations

import os
import pathlib
import subprocess
import sys
import zipfile
from importlib import metadata


def build(to: pathlib.Path, **env: str) -> subprocess.CompletedProcess[str]:
    command = [sys.executable, "-B", "-m", "hatchling", "build", "-t", "wheel", "-d", str(to)]
    return subprocess.run(command, cwd=pathlib.Path(__file__).parents[1], env=env, capture_output=True, text=True)


# Rules: PY-9.1
def test_without_go(tmp_path: pathlib.Path) -> None:
    refused = build(tmp_path, PATH=str(tmp_path))
    assert refused.returncode == 1 and "needs Go 1." in refused.stderr and "TUNDISH_CLIENT_ONLY=1" in refused.stderr
    assert build(tmp_path, PATH=str(tmp_path), TUNDISH_CLIENT_ONLY="1", VERSION="9.9").returncode == 0
    assert os.listdir(tmp_path) == [f"tundish_go-{metadata.version('tundish-go')}-py3-none-any.whl"]


if os.environ.get("TUNDISH_SLOW"):
    # Rules: PY-9.1
    def test_with_go(tmp_path: pathlib.Path) -> None:
        done = build(tmp_path, **os.environ)
        assert done.returncode == 0, done.stderr
        with zipfile.ZipFile(next(tmp_path.iterdir())) as wheel:
            programs = {name.rpartition("/")[2] for name in wheel.namelist() if "/scripts/" in name}
        assert programs == {"tundish", "tundish-net", "tundish-go"}
