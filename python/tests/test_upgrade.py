"""A program opens the file of an earlier release."""

from __future__ import annotations

import pathlib
import tarfile

import tundish

RELEASED = pathlib.Path(__file__).parents[2] / "cmd/tundish/testdata/released"


# Rules: STO-6.7
def test_first_call_migrates_the_file_and_keeps_its_errors(path: pathlib.Path) -> None:
    with tarfile.open(RELEASED / "0.14.0/jobs.tar.gz") as archive:
        recorded = archive.extractfile("mail.db")
        assert recorded is not None
        path.write_bytes(recorded.read())
    path.chmod(0o600)

    with tundish.open(path) as box:
        job = box.job(2)

    assert (job.states, job.errors) == ({"ledger": "dead"}, {"ledger": "the account is closed"})
    assert path.with_name("t.old-schema-5.db").exists()
