#!/bin/sh
# use-facts.sh DATABASE prints the prompts of a database of record-facts.sh, and then does the things whose results
# depend on its facts. Today's program must print the same as the release. It writes files into the current folder.
set -eu
db=$1 now=1800000000
t() { tundish --config "$PWD/use.yml" --db "$db" --now $now "$@"; }
prompts() { t outbox list --jq '[.clientMessageID, .status, .attemptNo, .reason, .lastError]'; }

echo 'cat >/dev/null' | tee receiver.sh >other-receiver.sh
cat >use.yml <<'END'
format: 1
outbox:
  routes:
    - {workspace: moved, deliver: "exec:sh other-receiver.sh", verify: "exec:echo absent"}
    - {workspace: stayed, deliver: "exec:sh receiver.sh", verify: "exec:echo absent"}
    - {workspace: twice, deliver: "exec:sh receiver.sh", verify: "exec:echo delivered"}
END

t check >/dev/null
prompts

echo 'only the receiver that has stayed gets its prompt again, and equal text proves nothing:'
for workspace in moved stayed twice; do t outbox unpark $workspace >/dev/null; done
t outbox sweep twice >/dev/null
for now in 1800000600 1800001200; do t outbox run --once; done
prompts

echo "the publisher's limit applies to its scheduled messages:"
t pull pager --as ann >/dev/null
t list alerts --jq .payload

echo 'the dead letter is still spared:'
t publish audit 0 >/dev/null
t list audit --limit 20000 --jq .id | sed -n '1,2p;$='
