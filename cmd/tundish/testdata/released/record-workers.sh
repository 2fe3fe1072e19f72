#!/bin/sh
# Records what releases store from 0.15.0 on, for upgrade_test.go: job histories, a worker without a filter, a periodic
# job, enqueued jobs without ids, a subscriber whose leases count toward its limit, a failed OnDelivered callback with
# its worker's routes, and a dismissed prompt.
#
# Build record-workers.go in a checkout of the release. Then run this script as you run record.sh, with PGHOST set:
#
#     sh record-workers.sh RELEASE PATH/tundish PATH/record-workers
set -eu
here=$PWD out=$PWD/$1 program=$2 service=$3 work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
PATH=${program%/*}:$PATH
cd "$work"
echo 'format: 1' >record.yml

# Enqueue works only with the real clock, so this recording has a time of its own.
start=$(date +%s)
echo "$start" >"$out/workers-start.txt"

ago() {
	seconds=$1
	shift
	tundish --config "$work/record.yml" --db "$db" --now $((start - seconds)) "$@"
}

# Job 1 fails, loses a lease, and is unparked. In its second round, it fails once and then succeeds.
job_history() {
	ago 900 subscribe archive --as carl --queue audit --share one --consume on-ack --lease 1m --max-attempts 2
	ago 900 publish audit '"login"'
	ago 900 pull archive --as carl
	ago 890 nack 1 --as carl --reason 'the archive is full'
	ago 800 pull archive --as carl
	ago 700 pull archive --as carl
	ago 600 unpark 1 --subscription archive
	ago 600 pull archive --as carl
	ago 590 nack 1 --as carl --reason 'the archive is read-only'
	ago 500 pull archive --as carl
	ago 490 ack 1 --as carl
}

# The agent holds job 2, so job 3 is beyond its limit.
counted_leases() {
	ago 400 subscribe night --as dora --queue tasks --share one --consume on-ack --lease 2h --limit 1
	printf 'plough\nsow\n' | ago 400 publish tasks --lines --raw
	ago 400 pull --due --as dora --hook text </dev/null
}

dismissed_prompt() {
	ago 300 outbox accept chat ses_2 'deploy' --id withdrawn
	ago 200 outbox dismiss "$(ago 200 outbox list --jq .id | tr -d '"')"
}

fill() {
	for step in job_history counted_leases dismissed_prompt; do $step >/dev/null; done
	"$service" "$db"
}
answers() { sh "$here/use-workers.sh" "$start" "$db" >"$out/$1.txt"; }

db=mail.db
fill
tar -c --owner=0 --group=0 --numeric-owner --exclude='*-shm' --exclude='*-wake' $db* | gzip -9n >"$out/workers.tar.gz"
answers workers

db='postgres:///?schema=workers'
fill
[ "$(psql -XAtc 'SELECT count(*) FROM workers.scheduled')" = 2 ] # otherwise, the service was too slow to exit
pg_dump --schema workers --no-owner --no-privileges | grep -vE '^\\(un)?restrict ' | gzip -9n >"$out/workers-postgres.sql.gz"
ago -60 export >"$out/workers-export.ndjson"
{ echo 'DROP SCHEMA workers CASCADE;' && gzip -dc "$out/workers-postgres.sql.gz"; } | psql -qX -v ON_ERROR_STOP=1 >/dev/null
answers workers-postgres

db=imported.db
ago -60 import <"$out/workers-export.ndjson" >/dev/null
answers workers-export
