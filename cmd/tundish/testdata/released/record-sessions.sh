#!/bin/sh
# Records a home folder with the open and closed sessions of a release, for upgrade_sessions_test.go.
#
# It needs Linux, bubblewrap, git, jq and Python. Build the release from its commit, and run in this folder:
#
#     sh record-sessions.sh RELEASE PATH/tundish
set -eu
if [ "$1" != inside ]; then # a sandbox gives each recording the same paths, and ends its processes
	mkdir -p "$1"
	exec bwrap --ro-bind / / --dev /dev --tmpfs /srv --unshare-pid --unshare-net --proc /proc --die-with-parent \
		--ro-bind "$2" /srv/bin/tundish --ro-bind "$2-net" /srv/bin/tundish-net --ro-bind-data 4 /etc/passwd \
		env -i HOME=/srv/ann PATH=/srv/bin:/usr/bin:/bin sh "$0" inside "$1" >"$1/sessions.tar.gz" 4<<-END
			root:x:$(id -u):$(id -g)::/srv/ann:/bin/sh
		END
fi
exec 3>&1 >&2
mkdir "$HOME"
cd

t() { tundish --db "$HOME/.local/state/tundish/tundish.db" --now 1800000000 "$@"; }

# hook EVENT [GROUP] runs a hook of the session in $folder, as Claude Code does. Group 1 waits.
hook() {
	line=$(jq -r ".hooks.$1[${2:-0}].hooks[0].command" .claude/settings.json) more=
	[ "$1" != UserPromptSubmit ] || more=',"prompt":"Go on."'
	[ "$1" != Stop ] || more=',"last_assistant_message":"Shall I add a checkout too?"'
	printf '{"hook_event_name":"%s","session_id":"%s","cwd":"%s"%s}' "$1" "$folder" "$HOME/$folder" "$more" |
		CLAUDE_CODE_ENTRYPOINT=cli CLAUDE_CODE_SESSION_ID=$folder CLAUDE_PID=$host CLAUDE_PROJECT_DIR=$HOME/$folder \
			TUNDISH_AS=$role sh -c "$line --now 1800000000"
}

# begin FOLDER [ROLE] begins a session in a new repository. It stays in a turn, so nothing wakes it.
begin() {
	folder=$1 role=${2:-}
	git init -qb topic "$folder"
	git -C "$folder" remote add origin "git@example.com:me/$folder.git"
	sleep 60 &
	host=$!
	echo '{"status":"busy"}' >".claude/sessions/$host.json"
	hook SessionStart
	hook UserPromptSubmit
}

# mail NAME WORD sends a message to the session in $folder, and news to its branch.
mail() {
	t send --as ann "$1" "$2 message for $folder"
	t publish github-watch "$(jq -nc --arg text "$2 news for $folder" --arg repo "me/$folder" '{kind: "review", $repo, branch: "topic", wake: true, $text}')"
}

start_waiter() {
	hook UserPromptSubmit 1 &
	until [ -s "$(echo .local/state/tundish-sessions/*/waiters/"$host"-*)" ]; do sleep 1; done
}

# leave NAME gives the session mail that it reads, a waiter, and mail that it does not read.
leave() {
	mail "$1" old
	hook PostToolBatch
	start_waiter
	mail "$1" unread
}

# push_and_pause leaves a journal of work, last words, a closed session's push, a pause, and their history.
push_and_pause() {
	begin shop
	git -C shop remote set-url origin git@github.com:me/shop.git
	git -C shop -c user.name=ann -c user.email=ann@example.com commit -q --allow-empty -m 'Add a cart'
	[ -z "$keeps_pulls" ] || open_pull
	git -C shop update-ref -m 'update by push' refs/remotes/origin/topic HEAD
	hook Stop
	hook SessionEnd
	until [ -s "$(echo .local/state/tundish-sessions/*/closed-pushes)" ]; do sleep 1; done
	[ -z "$keeps_pulls" ] || until grep -q '"open_pull":true' .local/state/tundish-sessions/*/closed-pushes; do sleep 1; done
	t pause 2h shop.claude
}

# job_and_source leaves a session that holds a job, and has been sent the first issue of a source.
job_and_source() {
	begin farm
	t subscribe night --as farm.claude --queue jobs --share one --consume on-ack --limit 1 --lease 2h
	t publish jobs '"plough the field"'
	t publish jobs '"sow the wheat"'
	echo '"first issue"' >issues.json
	printf 'issues:\n  to: farm.claude\n  every: 1h\n  command: [cat, issues.json]\n  text: Read each issue.\n' >.config/tundish/sources.yml
	t sources run issues
	hook UserPromptSubmit
	start_waiter
	more_files=.config/tundish/sources.yml
}

# answer PATH JSON stores GitHub's answer to a request about me/shop.
answer() {
	mkdir -p "github/repos/me/shop$1"
	echo "$2" >"github/repos/me/shop$1/index.html"
}

# open_pull gives the last commit in shop a green pull request.
open_pull() {
	head=$(git -C shop rev-parse HEAD) me='{"login":"me"}'
	repo='{"id":1,"full_name":"me/shop","default_branch":"main","permissions":{"push":true}}'
	pull=$(jq -nc --arg sha "$head" --argjson repo "$repo" --argjson user "$me" '{number: 7, title: "Add a cart", state: "open", $user,
		mergeable: true, mergeable_state: "clean", updated_at: (1800000000 | todate), html_url: "https://github.com/me/shop/pull/7",
		head: {ref: "topic", $sha, $repo}, base: {ref: "main", $repo}}')
	answer '' "$repo"
	answer /branches/topic "{\"name\":\"topic\",\"commit\":{\"sha\":\"$head\",\"committer\":$me}}"
	answer /git/matching-refs/heads/topic "[{\"ref\":\"refs/heads/topic\",\"object\":{\"sha\":\"$head\"}}]"
	answer "/commits/$head/status" '{"state":"success","total_count":1,"statuses":[{"id":1,"context":"test","state":"success"}]}'
	answer "/commits/$head/check-runs" '{"total_count":0,"check_runs":[]}'
	answer /actions/runs '{"total_count":0,"workflow_runs":[]}'
	answer /pulls "[$pull]"
	answer /pulls/7 "$pull"
	for list in /pulls/7/reviews /pulls/7/comments /issues/7/comments; do answer $list '[]'; done
	echo "$me" >github/user
}

# serve_github makes the folder github the API of github.com.
serve_github() {
	mkdir -p github .config/tundish
	printf 'format: 1\nwatch:\n  hosts: {github.com: {api: "http://127.0.0.1:8000"}}\n' >.config/tundish/config.yml
	export GH_TOKEN=none
	python3 -m http.server --bind 127.0.0.1 --directory github 8000 &
}

case $2 in
c245ae9 | 1d0d1505 | 0.3.0) keeps_pulls='' ;;
*) keeps_pulls=yes && serve_github ;;
esac
t init claude-code --github --wake --allow --yes
mkdir .claude/sessions
begin app
leave app.claude
begin blog fixer
leave fixer
begin docs
leave docs.claude
hook SessionEnd
case $2 in
c245ae9 | 1d0d1505) ;;
0.3.0 | 0.4.0) push_and_pause ;;
*) push_and_pause && until tundish ack --branch topic; do sleep 2; done ;; # ack fails until the poller has listed the branch
esac
case $2 in
c245ae9 | 1d0d1505 | 0.[3-6].0) more_files='' ;;
*) job_and_source ;;
esac
t agents
tar -c --owner=0 --group=0 --numeric-owner --sort=name --exclude='*-shm' .claude/settings.json .local $more_files | gzip -9n >&3
