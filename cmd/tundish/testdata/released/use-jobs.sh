#!/bin/sh
# use-jobs.sh CONFIG DATABASE prints all that a database of record-jobs.sh holds, and then finishes
# its jobs. Today's program must print the same as the release.
set -eu
config=$1 db=$2
t() { tundish --config "$config" --db "$db" --now 1800000060 "$@"; }

t check >/dev/null
t export
echo 'while both keys are blocked, and shipping is paused:'
t pull ledger --as ann
t pull shipping --as bob
echo 'after the ack of job 1:'
t ack 1 --as ann >/dev/null
t pull ledger --as ann
echo 'after the retry of job 2:'
t unpark 2 --subscription ledger >/dev/null
t pull ledger --as ann
echo 'after its ack:'
t ack 2 --as ann >/dev/null
t pull ledger --as ann
echo 'after the pause:'
t pause --lift --subscription shipping >/dev/null
t pull shipping --as bob
