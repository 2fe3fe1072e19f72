"""Gives the wheel its version and its programs.

In a checkout, both come from the Go source. TUNDISH_CLIENT_ONLY=1 leaves the programs out.
dist/build.sh works on a copy of this folder: it sets VERSION, PROGRAMS to the folder with the
programs, and TAG to their platform.
"""

from __future__ import annotations

import os
import pathlib
import re
import shutil
import subprocess
from typing import Any

from hatchling.builders.hooks.plugin.interface import BuildHookInterface
from packaging.tags import platform_tags

ROOT = pathlib.Path(__file__).resolve().parents[1]
VERSION_FILE = ROOT / "cmd/internal/wiring/program.go"
OTHER_WAYS = "Or install a wheel from a release. Or set TUNDISH_CLIENT_ONLY=1 to use a tundish that is on PATH."


def source_version() -> str:
    if VERSION_FILE.exists():
        return _find(r'^const version = "(.*)"', VERSION_FILE)
    if "VERSION" not in os.environ:
        raise SystemExit('tundish-go needs its whole repository: pip install "git+URL#subdirectory=python"')
    return os.environ["VERSION"]


def _find(pattern: str, file: pathlib.Path) -> str:
    return str(re.findall(pattern, file.read_text(encoding="utf-8"), re.MULTILINE)[0])


def _build() -> str:
    """Build the programs and return their folder. Those that make builds start sooner."""
    version = _find(r"^go (\d+\.\d+)", ROOT / "go.mod")
    needs = f"Building tundish-go needs Go {version} or newer (https://go.dev/dl)"
    if not shutil.which("go"):
        raise SystemExit(f"{needs}, and there is no go on PATH. Install it and try again.\n{OTHER_WAYS}")
    folder = "bin/wheel"
    command = ["make", "build", f"BIN={folder}"]
    if os.name == "nt" or not shutil.which("make"):
        command = ["go", "build", "-trimpath", "-ldflags=-s", "-o", f"{folder}/", "./cmd/..."]
    if subprocess.run(command, cwd=ROOT).returncode != 0:
        raise SystemExit(f"{needs} and its modules. `{' '.join(command)}` failed; fix the error above.\n{OTHER_WAYS}")
    shutil.copy(ROOT / "dist/tundish-go", ROOT / folder)
    return str(ROOT / folder)


class Programs(BuildHookInterface):  # type: ignore[type-arg]
    def initialize(self, version: str, build_data: dict[str, Any]) -> None:
        if os.environ.get("PROGRAMS") and os.environ.get("TAG"):
            folder, tag = os.environ["PROGRAMS"], os.environ["TAG"]
        elif VERSION_FILE.exists() and os.environ.get("TUNDISH_CLIENT_ONLY") != "1":
            folder, tag = _build(), next(iter(platform_tags()))
        else:
            return
        build_data["pure_python"] = False
        build_data["tag"] = "py3-none-" + tag
        names = ["tundish", "tundish-net", "tundish-go"]
        if tag.startswith("win"):  # no alias: a batch file would run the & in a message as a command
            names = ["tundish.exe", "tundish-net.exe"]
        build_data["shared_scripts"] = {os.path.join(folder, name): name for name in names}
