"""Compares the Python client of this clone with that of another, in paired runs.

After make build in both: BENCH='python3 bench/python/pair.py FOLDER' sh bench/server.sh
bench/README.md has the method.
"""

from __future__ import annotations

import argparse
import json
import os
import pathlib
import statistics
import subprocess
import sys
import tempfile

HERE = pathlib.Path(__file__).resolve().parent
STARTS = 5  # in each round, because one is short
ROWS = {
    "small": "lone publishes of 200 bytes, a second",
    "large": "lone publishes of 10 KB, a second",
    "worker": "jobs of one worker, a second",
    "batches": "items in batches of 1,000 on PostgreSQL, a second",
    "start": "ms of processor time from the import to the first publish",
}

Result = tuple[float, float]  # a row's figure, and the seconds of processor time for each item


def run_case(case: str, clone: pathlib.Path, database: str, folder: pathlib.Path) -> Result:
    """Run a case in a new interpreter. Both clones get cached bytecode, as an installed package has."""
    variables = os.environ | {"PYTHONPATH": str(clone / "python"), "PYTHONPYCACHEPREFIX": str(folder / "bytecode")}
    variables.pop("PYTHONDONTWRITEBYTECODE", None)
    arguments = [case, str(clone / "bin/tundish"), database, str(folder / "config.yml")]

    output = subprocess.check_output([sys.executable, HERE / "pair_case.py", *arguments], env=variables)
    items, seconds, processor_seconds = json.loads(output)
    return 1000 * processor_seconds if case == "start" else items / seconds, processor_seconds / items


def run_pairs(
    case: str, clones: list[pathlib.Path], rounds: int, server: str, folder: pathlib.Path
) -> tuple[list[Result], list[Result]]:
    """Return the results of this clone and of the other. They take turns, also in going first."""
    results: tuple[list[Result], list[Result]] = [], []
    for turn in range(rounds * STARTS if case == "start" else rounds):
        for side in (0, 1) if turn % 2 else (1, 0):
            name = f"{folder.name}-{case}-{side}-{0 if case == 'start' else turn}"
            database = f"{server}&schema={name}" if case == "batches" else str(folder / f"{name}.db")
            if case == "start" and turn == 0:
                run_case(case, clones[side], database, folder)  # creates the database, and caches the bytecode
            results[side].append(run_case(case, clones[side], database, folder))
    return results


def print_row(title: str, ours: list[Result], theirs: list[Result]) -> None:
    pairs = list(zip(ours, theirs, strict=True))
    ratios = [our[0] / their[0] for our, their in pairs]
    processor_ratio = statistics.median(our[1] / their[1] for our, their in pairs)
    our_figure, their_figure = (statistics.median(figure for figure, _ in side) for side in (ours, theirs))
    print(
        f"| {title} | {our_figure:,.0f} | {their_figure:,.0f} | {statistics.median(ratios):.2f}"
        f" | {min(ratios):.2f} to {max(ratios):.2f} | {processor_ratio:.2f} |",
        flush=True,
    )


def main() -> None:
    parser = argparse.ArgumentParser(description="Compare the Python client with that of another clone.")
    parser.add_argument("other", type=pathlib.Path, help="the other clone, with its programs in bin")
    parser.add_argument("-server", default="", help="a PostgreSQL server for the batches; bench/server.sh gives it")
    parser.add_argument("-rounds", type=int, default=7, help="pairs of runs for each row")
    parser.add_argument("-only", choices=ROWS, help="measure only this row")
    options = parser.parse_args()

    clones = [HERE.parents[1], options.other.resolve()]
    cases = [case for case in ROWS if options.only in (None, case) and (options.server or case != "batches")]
    print("| | this clone | the other | this ÷ that | range | processor time, this ÷ that |")
    print("|---|---:|---:|---:|---:|---:|")
    with tempfile.TemporaryDirectory(prefix="tundish-pair-") as place:
        folder = pathlib.Path(place)
        (folder / "config.yml").write_text("format: 1\n")  # hides the user's
        for case in cases:
            print_row(ROWS[case], *run_pairs(case, clones, options.rounds, options.server, folder))


main()
