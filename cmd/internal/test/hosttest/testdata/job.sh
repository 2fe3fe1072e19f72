#!/bin/sh
# The guide of 0.9.0 had this script, so users have copies of it.
set -eu
log=$(git rev-parse --git-common-dir)/job-$TUNDISH_ITEM.log

git switch --quiet --detach
git add --all
if ! git diff --quiet --cached; then    # an unfinished job has left these changes
  git commit --quiet --no-verify --message 'Keep an unfinished job'
  git branch --force "unfinished/$(git rev-parse --short HEAD)"
fi
git switch --quiet --detach main
start=$(git rev-parse HEAD)

{
  cat    # the job
  if [ -s "$log" ]; then
    printf '\nAn earlier attempt was undone, because its tests failed:\n'
    tail -n 100 "$log"
  fi
} | "$@"

git add --all
if git diff --quiet --cached "$start"; then
  echo 'The agent has changed nothing.' >&2
  exit 1
fi
if ! make test >"$log.new" 2>&1; then
  mv "$log.new" "$log"
  echo "The tests have failed; see $log" >&2
  exit 1
fi
rm -f "$log" "$log.new"
git commit --quiet --allow-empty --message "Do job $TUNDISH_ITEM"
git branch --force "job/$TUNDISH_ITEM"
