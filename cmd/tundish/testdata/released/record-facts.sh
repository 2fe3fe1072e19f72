#!/bin/sh
# Records the facts that a release keeps in states, dedupe records and error texts, for upgrade_test.go: an agent's
# turn that prompts wait for, the receiver of a send, a send of equal text, spared items and a publisher's limits.
#
# It needs Linux and Python, and uses port 4096. Run it as you run record.sh, with PGHOST set.
set -eu
here=$PWD out=$PWD/$1 program=$2 work=$(mktemp -d)
PATH=${program%/*}:$PATH
cd "$work"

# This stands in for an opencode server whose sessions stay busy.
mkdir -p opencode/session
for session in ses_1 ses_2; do echo '{"id":"'$session'","directory":"/srv/ann"}' >opencode/session/$session; done
echo '{"ses_1":{"type":"busy"},"ses_2":{"type":"busy"}}' >opencode/session/status
python3 -um http.server --bind 127.0.0.1 --directory opencode 4096 >server.log 2>&1 &
server=$!
trap 'kill $server; rm -rf "$work"' EXIT
until [ -s server.log ]; do sleep 1; done

cat >record.yml <<'END'
format: 1
queues:
  alerts: {max_items: 2}
outbox:
  routes:
    - {workspace: chat, deliver: "opencode:http://127.0.0.1:4096", order: turns}
    - {workspace: twice, deliver: "exec:sh receiver.sh"}
    - {workspace: "*", deliver: "exec:sh receiver.sh", verify: "exec:echo absent"}
END

at() {
	now=$1
	shift
	tundish --config "$work/record.yml" --db "$db" --now "$now" "$@"
}
t() { at 1800000000 "$@"; }

# One prompt has waited for two hours, and the other for half an hour.
waits_for_turns() {
	at 1799992800 outbox accept chat ses_1 'and then deploy' --id long-wait
	at 1799992800 outbox run --once
	at 1799998200 outbox accept chat ses_2 'and then lint' --id short-wait
	at 1799998200 outbox run --once
}

# The outcome of a send is unknown if a signal ends the receiver.
unknown_outcomes() {
	echo 'cat >/dev/null; kill -9 $$' >receiver.sh
	for workspace in moved stayed twice; do t outbox accept $workspace ses_1 'continue' --id "$workspace-1"; done
	t outbox run --once
}

equal_text() {
	echo 'cat >/dev/null' >receiver.sh
	t outbox accept twice ses_1 'continue' --id twice-2
	t outbox run --once
}

# The default limit of 10,000 items has removed the items after the dead letter 1.
spared_item() {
	t subscribe archive --as carl --queue audit --share one --consume on-ack --max-attempts 1 --filter '.payload == "login"'
	t publish audit '"login"'
	t pull archive --as carl
	t nack 1 --as carl --reason 'the archive is full'
	yes 0 | head -n 10000 | t publish audit --lines
	t pull archive --as carl
	yes 0 | head -n 5 | t publish audit --lines
}

publishers_limit() {
	t subscribe pager --as ann --queue alerts
	t publish alerts 1
	t publish alerts 2
	t pull pager --as ann
	t publish alerts 3 --delay 1m
}

fill() { for step in waits_for_turns unknown_outcomes equal_text spared_item publishers_limit; do $step >/dev/null; done; }
answers() { sh "$here/use-facts.sh" "$db" >"$out/$1.txt"; }

db=mail.db
fill
tar -c --owner=0 --group=0 --numeric-owner $db* | gzip -9n >"$out/facts.tar.gz"
answers facts

db='postgres:///?schema=facts'
fill
pg_dump --schema facts --no-owner --no-privileges | grep -vE '^\\(un)?restrict ' | gzip -9n >"$out/facts-postgres.sql.gz"
{ echo 'DROP SCHEMA facts CASCADE;' && gzip -dc "$out/facts-postgres.sql.gz"; } | psql -qX -v ON_ERROR_STOP=1 >/dev/null
answers facts-postgres
