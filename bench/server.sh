#!/bin/sh
# Starts a PostgreSQL server and a pgbouncer with their usual settings in a temporary folder,
# and measures tundish on them. Arguments go to the program: sh bench/server.sh -n 200
# BENCH names that program, if it is built already.
set -eu
cd "$(dirname "$0")/.."
bin=$(dirname "$(command -v initdb || ls /usr/lib/postgresql/*/bin/initdb | tail -n 1)")
dir=$(mktemp -d /tmp/bench.XXXXXX)
as() { "$@"; }
if [ "$(id -u)" = 0 ]; then # the server refuses to run as root
	as() { setpriv --reuid=nobody --regid="$(id -g nobody)" --clear-groups "$@"; }
	chown nobody "$dir"
fi
stop() {
	[ ! -f "$dir/pooler.pid" ] || kill "$(cat "$dir/pooler.pid")" || true
	as "$bin/pg_ctl" stop -s -D "$dir/data" -m fast || true
	rm -rf "$dir"
}
trap stop EXIT
trap 'exit 1' INT TERM

as "$bin/initdb" -D "$dir/data" -U tundish -E UTF8 --locale=C --auth=trust >/dev/null
as "$bin/pg_ctl" start -s -w -D "$dir/data" -l "$dir/log" -o "-k $dir -c listen_addresses= -c max_connections=300"
printf '"tundish" ""\n' >"$dir/users"
cat >"$dir/pooler.ini" <<END
[databases]
* = host=$dir
[pgbouncer]
unix_socket_dir = $dir
pidfile = $dir/pooler.pid
logfile = $dir/pooler.log
auth_type = trust
auth_file = $dir/users
pool_mode = transaction
default_pool_size = 80
END
as "$(command -v pgbouncer || echo /usr/sbin/pgbouncer)" -d "$dir/pooler.ini"
${BENCH:-go run ./bench} -server "postgres://tundish@/postgres?host=$dir" "$@"
