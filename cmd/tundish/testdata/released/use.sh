#!/bin/sh
# use.sh CONFIG DATABASE prints all that a database of record.sh holds, and then works with it
# an hour later. Today's program must print the same as the release.
set -eu
config=$1 db=$2 now=1800000000
t() { tundish --config "$config" --db "$db" --now $now "$@"; }

t check >/dev/null
t export
t outbox list --jq '[.id, .workspaceID, .sessionID, .clientMessageID, .status, .text]'
now=1800003600
t pull --due --as ann
t pull --due --as bob
t publish ci '{}' --dedupe run-1
t publish ci '{"state":"failed","repo":"docs"}'
t pull failed --as ann
t list ci --jq .id
t outbox accept web ses_1 'and lint' >/dev/null
t outbox list web --jq .text
