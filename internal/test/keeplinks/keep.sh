#!/bin/sh
# For go test -toolexec. Go links every test program at every run, which is a tenth of make test.
# This keeps the last one of each package in the folder $1. It is used again while Go's build ID,
# a hash of all that goes into the program, stays the same.
set -eu
folder=$1
shift
output='' id='' before=''
for word; do
	case $word in -buildid=*) id=$word ;; esac
	[ "$before" != -o ] || output=$word
	before=$word
done
[ "${1##*/}" = link ] && [ -n "$output" ] && [ -n "$id" ] || exec "$@"

kept=$folder/$TOOLEXEC_IMPORTPATH
[ "$(cat "$kept.id" 2>/dev/null)" != "$id" ] || exec cp "$kept" "$output"
"$@"
mkdir -p "${kept%/*}"
rm -f "$kept.id"
cp "$output" "$kept"
echo "$id" >"$kept.id"
