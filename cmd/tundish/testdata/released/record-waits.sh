#!/bin/sh
# Records a database with an item that is too slow for hooks, and a prompt that waits for the end of an agent's turn,
# for upgrade_waits_test.go. Releases store both from 0.11.0 on, and when the wait began from 0.12.0 on.
#
# It needs Linux, bubblewrap and Python. Build the release from its commit, and run in this folder:
#
#     sh record-waits.sh RELEASE PATH/tundish
set -eu
if [ "$1" != inside ]; then # a sandbox gives each recording the same paths, and ends its processes
	exec bwrap --ro-bind / / --dev /dev --tmpfs /srv --unshare-pid --unshare-net --unshare-uts --hostname example --proc /proc --die-with-parent \
		--ro-bind "$2" /srv/bin/tundish --ro-bind "$2-net" /srv/bin/tundish-net --ro-bind "$PWD/$1/config.yml" /srv/config.yml \
		env -i HOME=/srv/ann PATH=/srv/bin:/usr/bin:/bin sh "$0" inside >"$1/waits.tar.gz"
fi
exec 3>&1 >&2
mkdir "$HOME"
cd

t() { tundish --config /srv/config.yml --db "$HOME/mail.db" --now 1800000000 "$@"; }

# The configuration routes the workspace "chat" to this stand-in for opencode, whose session stays busy.
mkdir -p opencode/session
echo '{"id":"ses_1","directory":"/srv/ann"}' >opencode/session/ses_1
echo '{"ses_1":{"type":"busy"}}' >opencode/session/status
python3 -um http.server --bind 127.0.0.1 --directory opencode 4096 >server.log &
until [ -s server.log ]; do sleep 1; done
two_hours_earlier() { tundish --config /srv/config.yml --db "$HOME/mail.db" --now 1799992800 "$@"; }
two_hours_earlier outbox accept chat ses_1 'and then deploy'
two_hours_earlier outbox run --once
t outbox run --once
t outbox list

t subscribe slow --as ann --queue logs --filter '.payload as $log | all(range(300); $log | test("[a-z]{20}[0-9]") | not)'
head -c 20000 /dev/zero | tr '\0' x | t publish logs --raw
# A fast machine would finish the filter within the default time of a hook.
for _ in 1 2 3; do
	echo '{"hook_event_name":"PostToolBatch"}' | t pull --due --as ann --hook claude-code --timeout 100ms
done
t status

tar -c --owner=0 --group=0 --numeric-owner --sort=name --exclude='*-shm' --exclude='*-wake' mail.db* | gzip -9n >&3
