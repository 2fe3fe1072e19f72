#!/bin/sh
# use-workers.sh START DATABASE prints all that a database of record-workers.sh holds, and then does the things whose
# results depend on its facts. Today's program must print the same as the release. START is the time at which the
# recording began, in Unix seconds. The script writes a file into the current folder.
set -eu
now=$(($1 + 600)) db=$2
t() { tundish --config "$PWD/use.yml" --db "$db" --now $now "$@"; }
echo 'format: 1' >use.yml

t check >/dev/null
t export

echo 'the enqueued jobs keep their order:'
t subscribe ledger --as ann --queue postings >/dev/null
t pull ledger --as ann

[ "$db" != imported.db ] || exit 0 # an export has none of the remaining facts

echo 'the agent at its limit has nothing to wait for:'
t wait night --as dora --timeout 1s || echo "exit code $?"

echo 'the prompts that have left the outbox:'
t outbox show chat ses_1 metered --jq '[.id, .status, .text, .deliveredAt, .hookError]'
t outbox show chat ses_2 withdrawn --jq '[.id, .status, .acceptedAt, .dismissedAt]'

echo 'a worker without OnDelivered leaves the failed call for the service:'
t outbox unpark chat >/dev/null
t outbox run --once --deliver exec:true >/dev/null
t outbox status --jq .failedHooks
