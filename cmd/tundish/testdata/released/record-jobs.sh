#!/bin/sh
# Records ordered jobs, a paused subscription and a runner's notes, for upgrade_test.go. Order by key
# raises the schema, so they have databases of their own. Run it as you run record.sh, with PGHOST set.
set -eu
here=$PWD out=$PWD/$1 program=$2 work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
PATH=${program%/*}:$PATH
cd "$work"

t() { tundish --config "$out/config.yml" --db "$db" --now 1800000000 "$@"; }

# Job 3 waits behind the running job 1, and job 4 behind the dead letter 2.
ordered_jobs() {
	t subscribe ledger --as ann --queue postings --share one --consume on-ack --lease 2h --max-attempts 1 --order-by-key
	for key in a b a b; do t publish postings "\"posting for $key\"" --key $key; done
	t pull ledger --as ann
	t nack 2 --as ann --reason 'the account is closed'
}

paused_subscription() {
	t subscribe shipping --as bob --queue orders --share one --consume on-ack
	t publish orders '"one lamp"'
	t pause --subscription shipping
}

# Job 6 is done, and job 7 is a dead letter.
runners_notes() {
	t subscribe night --as worker --queue tasks --share one --consume on-ack --max-attempts 1
	printf 'plough\nsow\n' | t publish tasks --lines --raw
	t work night -- sh -c 'if grep -q plough; then echo "The field is ploughed."; else echo "There is no seed."; exit 1; fi' || [ $? = 1 ]
}

fill() { for step in ordered_jobs paused_subscription runners_notes; do $step >/dev/null; done; }
answers() { sh "$here/use-jobs.sh" "$out/config.yml" "$db" >"$out/$1.txt"; }

db=mail.db
fill
tar -c --owner=0 --group=0 --numeric-owner $db* | gzip -9n >"$out/jobs.tar.gz"
t export >"$out/jobs-export.ndjson"
answers jobs

db=imported.db
t import <"$out/jobs-export.ndjson" >/dev/null
answers jobs-export

db='postgres:///?schema=jobs'
fill
pg_dump --schema jobs --no-owner --no-privileges | grep -vE '^\\(un)?restrict ' | gzip -9n >"$out/jobs-postgres.sql.gz"
{ echo 'DROP SCHEMA jobs CASCADE;' && gzip -dc "$out/jobs-postgres.sql.gz"; } | psql -qX -v ON_ERROR_STOP=1 >/dev/null
answers jobs-postgres
