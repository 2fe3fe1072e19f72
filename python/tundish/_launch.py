"""How a box starts `tundish rpc`."""

from __future__ import annotations

import os
import re
import subprocess
from urllib.parse import unquote

from ._values import Path, is_relative

DATABASE_VARIABLE = "TUNDISH_RPC_DATABASE"  # cmd/internal/cli/password.go reads it


class Launch:
    """The arguments, variables and folder of a box's children."""

    def __init__(self, database: Path | None, name: str | None, config: Path | None) -> None:
        self.arguments = ["rpc"]
        self.variables: dict[str, str] = {}
        if database is not None:
            self._add_database(os.fsdecode(database))
        if name is not None:
            self.arguments += ["--as", name]
        if config is not None:
            self.arguments += ["--config", os.fspath(config)]

        # Each child starts here, so that the program reads and checks the paths as the caller wrote them.
        self.folder = os.getcwd() if is_relative(database) or is_relative(config) else None

    def start(self, program: str, stdin: int, stdout: int, stderr: int) -> subprocess.Popen[bytes]:
        """Start a child in a session of its own, where the terminal's Ctrl-C does not reach it."""
        return subprocess.Popen(
            [program, *self.arguments], cwd=self.folder, env=os.environ | self.variables if self.variables else None,
            stdin=stdin, stdout=stdout, stderr=stderr, start_new_session=True,
        )  # fmt: skip

    def _add_database(self, database: str) -> None:
        if may_have_password(database):  # every user of the machine can read a process's arguments
            self.variables[DATABASE_VARIABLE] = database
            database = "env://" + DATABASE_VARIABLE
        self.arguments += ["--db", database]


def may_have_password(database: str) -> bool:
    """Report whether the text may hold a password, even if it is a mistyped address or a connection string."""
    return re.search(r"(?is):.*@|password\s*=", unquote(database.replace("://", "", 1))) is not None
