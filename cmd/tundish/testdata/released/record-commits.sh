#!/bin/sh
# Records a repository with its queue of three jobs, for upgrade_commits_test.go. The runner has finished the first job,
# and was killed between the commit of the second and its ack. Releases have work --commit from 0.10.0 on.
#
# It needs Linux, bubblewrap and git. Build the release from its commit, and run in this folder:
#
#     sh record-commits.sh RELEASE PATH/tundish
set -eu
if [ "$1" != inside ]; then # a sandbox gives each recording the same paths, and ends its processes
	exec bwrap --ro-bind / / --dev /dev --tmpfs /srv --unshare-pid --unshare-net --unshare-uts --hostname example --proc /proc --die-with-parent \
		--ro-bind "$2" /srv/bin/tundish --ro-bind "$2-net" /srv/bin/tundish-net --ro-bind-data 4 /etc/passwd \
		env -i HOME=/srv/ann PATH=/srv/bin:/usr/bin:/bin sh "$0" inside >"$1/commits.tar.gz" 4<<-END
			root:x:$(id -u):$(id -g)::/srv/ann:/bin/sh
		END
fi
exec 3>&1 >&2
mkdir -p "$HOME/farm"
cd "$HOME/farm"

t() { tundish --db "$HOME/mail.db" --now 1800000000 "$@"; }

export GIT_AUTHOR_DATE='@1800000060 +0000' GIT_COMMITTER_DATE='@1800000060 +0000'
git init -qb main --template=
git config user.name ann
git config user.email ann@example.com
git commit -q --allow-empty -m 'Begin the farm'

mkdir .git/hooks
cat >.git/hooks/post-commit <<'END'
#!/bin/sh
if grep -q Sow field.txt; then kill -KILL "$(cat "$HOME/runner")"; fi
END
chmod +x .git/hooks/post-commit

t subscribe night --as worker --queue jobs --share one --consume on-ack --lease 10m
printf 'Plough\nSow\nReap\n' | t publish jobs --lines --raw
t work night --commit -- sh -c 'echo $PPID >"$HOME/runner"; head -n 1 >>field.txt' || [ $? = 137 ]
rm -r .git/hooks
git log

cd
tar -c --owner=0 --group=0 --numeric-owner --sort=name --exclude='*-shm' --exclude='*-wake' farm mail.db* | gzip -9n >&3
