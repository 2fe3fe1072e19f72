#!/bin/sh
# Records a file of tasks with its queue, for upgrade_tasks_test.go.
#
# It needs Linux and bubblewrap. Build the release from its commit, and run in this folder:
#
#     sh record-tasks.sh RELEASE PATH/tundish
set -eu
if [ "$1" != inside ]; then # the queue is named after the file's path, which a sandbox keeps the same
	exec bwrap --ro-bind / / --dev /dev --tmpfs /srv --unshare-pid --unshare-net --unshare-uts --hostname example --proc /proc --die-with-parent \
		--ro-bind "$2" /srv/bin/tundish --ro-bind "$2-net" /srv/bin/tundish-net --ro-bind-data 4 /etc/passwd \
		env -i HOME=/srv/ann PATH=/srv/bin:/usr/bin:/bin sh "$0" inside >"$1/tasks.tar.gz" 4<<-END
			root:x:$(id -u):$(id -g)::/srv/ann:/bin/sh
		END
fi
exec 3>&1 >&2
mkdir -p "$HOME/shop"
cd "$HOME/shop"

t() { tundish --db "$HOME/shop/mail.db" --now 1800000000 "$@"; }
work() { t work --file TODO.md -- sh -c 'if grep -q "Charge the card"; then echo "The bank is closed."; exit 1; fi'; }

# All of these get done. 0.9.0 takes the number of a checkpoint for a bullet, so it counts those as equal too.
cat >TODO.md <<'END'
## Cart
- [ ] Show the total
- [ ] 1. Add a cart
  It holds up to ten items.
- [ ] 2. Checkpoint
- [ ] 3. Add discounts
- [ ] 4. Checkpoint
- [ ] Run the tests

## Checkout
- [ ] Run the tests
- [ ] Ask for the address
- [ ] Run the tests
END
work

# This one becomes a dead letter.
t subscribe "$(t subscriptions --jq .subscription | tr -d '"')" --as worker --max-attempts 1
echo '- [ ] Charge the card' >>TODO.md
work || [ $? = 1 ]

# The user ticks one task, and adds two that have no job yet.
sed 's/\[ \] Show the total/[x] Show the total/' TODO.md >ticked.md
mv ticked.md TODO.md
printf '\n## Search\n- [ ] Run the tests\n- [ ] 6. Checkpoint\n' >>TODO.md
t work --file TODO.md --dry-run

tar -c --owner=0 --group=0 --numeric-owner --sort=name --exclude='*-shm' --exclude='*-wake' TODO.md mail.db* | gzip -9n >&3
