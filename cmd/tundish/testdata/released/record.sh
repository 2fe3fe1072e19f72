#!/bin/sh
# Records what a release leaves behind, for upgrade_test.go and cmd/internal/setup/settings/released_test.go.
#
# Build the release from its commit, write RELEASE/config.yml, and run in this folder:
#
#     sh record.sh RELEASE PATH/tundish
#
# With PGHOST set, it also fills the schema "released" on that server and dumps it. Use a
# server that you can throw away. The programs RELEASE/main.go are written, not recorded:
# check that one prints RELEASE/main.txt in a checkout of its own release.
set -eu
here=$PWD out=$PWD/$1 work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
mkdir "$work/my tools"
cp "$2"* "$work/my tools"
PATH="$work/my tools:$PATH"
cd "$work"

t() { tundish --config "$out/config.yml" --db "$db" --now 1800000000 "$@"; }

inbox() {
	t subscribe failed --as ann --queue ci --filter "$filter" --template '"\(.payload.repo) is broken"'
	t subscribe digest --as bob --queue ci --select "$latest" --limit 2 --every 1m --consume on-ack
	t subscribe work --as ann --queue jobs --share one --consume on-ack --lease 10m --limit 2
	t subscribe work --as bob
	t publish ci '{"state":"failed","repo":"web","run":9007199254740993}' --key web --dedupe run-1
	for job in '"é\n😀"' 1.50 '[null]'; do t publish jobs "$job"; done
	t pull --due --as ann
	t pull digest --as bob
	t ack 2 --as ann
	t publish ci '{"state":"failed","repo":"api"}' --key api
	t publish ci '{"state":"passed","repo":"web"}' --key web
}

outbox() {
	t outbox accept web ses_1 'run the tests again' --id chat-1
	t outbox accept api ses_2 'deploy' --id chat-2
	t outbox park api
}

times_and_notes() {
	t ack 1 --as bob --note 'fixed'
	t publish jobs '"later"' --delay 30m
	t publish jobs '"urgent"' --expires 5m
	[ -z "$remembers" ] || dead_letter_and_limit
}

# The limit belongs to another configuration. The database stores that one's path and the name of
# the machine, so record in a sandbox that has neither of yours.
dead_letter_and_limit() {
	printf 'format: 1\nqueues:\n  audit: {max_items: 50000}\n' >audit.yml
	t subscribe archive --as carl --queue audit --share one --consume on-ack --max-attempts 1
	item=$(tundish --config "$work/audit.yml" --db "$db" --now 1800000000 publish audit '"login"')
	t pull archive --as carl
	t nack "$item" --as carl --reason 'the archive is full'
}

# answers DATABASE NAME records what the release itself makes of a database.
answers() { sh "$here/use.sh" "$out/config.yml" "$1" >"$out/$2.txt"; }

# Each release stores something that the others lack.
case $1 in
51aabd1 | 8954868 | c245ae9) remembers='' ;;
*) remembers=yes ;; # its exports have limits, and the errors of dead letters
esac
case $1 in
51aabd1) latest=latest filter='.payload.state | test("fail ed # any case"; "xi")' ;;
*) latest=latest-per-key filter='.payload.state == "failed"' ;;
esac

db=mail.db schema=2
for step in inbox outbox times_and_notes; do
	$step >/dev/null
	tar -c --owner=0 --group=0 --numeric-owner $db* | gzip -9n >"$out/schema-$schema.tar.gz" # with its log
	mkdir $schema
	cp $db* $schema
	answers $schema/$db schema-$schema
	schema=$((schema + 1))
done
t export >"$out/export.ndjson"
db=imported.db
t import <"$out/export.ndjson" >/dev/null
answers $db export

if [ -n "${PGHOST:-}" ]; then
	db='postgres:///?schema=released'
	for step in inbox outbox times_and_notes; do $step >/dev/null; done
	# An older psql does not know \restrict.
	pg_dump --schema released --no-owner --no-privileges | grep -vE '^\\(un)?restrict ' | gzip -9n >"$out/postgres.sql.gz"
	# The test loads the dump, which a release from 0.4.0 on notices as a restore.
	{ echo 'DROP SCHEMA released CASCADE;' && gzip -dc "$out/postgres.sql.gz"; } | psql -qX -v ON_ERROR_STOP=1 >/dev/null
	answers "$db" postgres
fi

for host in claude-code codex copilot cursor gaff gemini opencode; do
	echo "-- $host --"
	env -i HOME="$work" PATH="$PATH" tundish --db "$work/mail.db" init $host --as ann --no-subscribe --print 2>/dev/null
done | sed "s|$work|/opt|g" >"$here/../../../../cmd/internal/setup/settings/testdata/released/$1.txtar"
