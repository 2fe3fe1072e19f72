#!/bin/sh
# Compares the Go library's rates with those of an earlier commit. Run it in the repository's root:
#
#     sh bench/release/run.sh COMMIT [FLAGS]
set -eu
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
mkdir "$work/tree"
git archive "$1" | tar -xf - -C "$work/tree"
cp -R bench/release "$work/tree/bench"
go build -C "$work/tree" -o "$work/earlier" ./bench/release
go build -o "$work/now" ./bench/release
shift
"$work/now" -earlier "$work/earlier" "$@"
