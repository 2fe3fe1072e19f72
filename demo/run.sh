#!/bin/sh
# run.sh BINARY [COMMAND...]: an item of the inbox wakes an agent. Then a build fails, two agents get it green, and
# tundish log tells the story. The outbox survives a broken send, and last a runner does a checklist.
# The commands and their output are real. A test server plays GitHub, and functions play the agents, in a
# temporary folder. COMMAND compiles tundish-net. It runs after the first scene, which does not need that program.
set -eu

if [ $# -lt 1 ]; then
	echo "usage: demo/run.sh BINARY [COMMAND...]" >&2
	exit 2
fi
binary=$(cd "$(dirname "$1")" && pwd)/$(basename "$1")
shift
PATH=${binary%/*}:$PATH # otherwise mail would name the program by its path
folder=$(mktemp -d)
played=
trap 'kill $played 2>/dev/null || true; rm -rf "$folder"' EXIT
trap 'exit 1' HUP INT TERM
bold='' plain=''
if [ -t 1 ] && [ -z "${NO_COLOR:-}" ]; then
	bold=$(printf '\033[1m') plain=$(printf '\033[0m')
fi

tundish() { "$binary" --config "$folder/config.yml" "$@"; }

# isolate moves into the temporary folder, away from the user's settings and Go's cache.
isolate() {
	cd "$folder"
	export HOME="$folder" # sessions are recorded there
	export GH_TOKEN=made-up-token-for-tests GIT_CONFIG_NOSYSTEM=1 GIT_CONFIG_GLOBAL="$folder/gitconfig"
	unset TUNDISH_AS CLAUDE_PID CLAUDE_CODE_SESSION_ID
	export CLAUDE_CODE_ENTRYPOINT=cli # as in an interactive session
}

# commit makes a commit that is the same in each run.
commit() {
	GIT_AUTHOR_DATE=2026-01-01T00:00Z GIT_COMMITTER_DATE=2026-01-01T00:00Z git -C "$folder/app" commit -q --allow-empty -m "$1"
}

# scene prints what happens. The next line after it gets the name of who reads and types.
scene() {
	printf '%s\n' "$2"
	who=$1
}

# shows prints a text, in lines of at most 80 columns.
shows() {
	printf '%s\n' "$1" | fold -s -w 70 |
		sed "s/ *\$//; s/^/          /; 1s/^ \{10\}/$bold$(printf %-10s "$who")$plain/"
	who=''
}

# types prints a command and runs it.
types() {
	shows "\$ $1"
	out=$(eval "$1")
}

# runs is types, and shows the output without the status lines of pulls.
runs() {
	types "$1"
	shows "$(printf '%s\n' "$out" | sed '/^tundish: /d; s| --config [^ ]*/config.yml||')"
}

# idle waits for mail as the hook of an idle session does. The text of a hook begins with
# two lines about the mail as a whole, which are left out here. So is --config in commands:
# the function tundish adds it.
idle() {
	"$binary" --config "$folder/config.yml" wake claude-code <"$folder/event-$TUNDISH_AS" 2>"$folder/mail-$TUNDISH_AS" &
	wait $! || [ $? -eq 10 ]
	out=$(sed '1d; /^tundish: /d; s| --config [^ ]*/config.yml||' "$folder/mail-$TUNDISH_AS")
}

# enter_scene NAME gives a subshell a folder and a database of its own.
enter_scene() {
	folder=$folder/$1
	mkdir "$folder"
	isolate
	printf 'format: 1\ndatabase: demo.db\n' >config.yml
	export TUNDISH_AS=program
}

show_inbox() (
	enter_scene inbox
	scene fixer 'An agent subscribes to the failures in the queue ci, and becomes idle:'
	types "tundish subscribe failures --as fixer --queue ci \\
  --filter '.payload.ok == false'"
	scene program 'A program publishes the results of two builds:'
	types "tundish publish ci '{\"repo\":\"api\",\"ok\":true}'"
	types "tundish publish ci '{\"repo\":\"web\",\"ok\":false}'"

	TUNDISH_AS=fixer
	: >event-fixer
	idle
	scene fixer "The agent's hook pulls only the failure, and wakes the agent with it:"
	shows "$out"
	echo
)

reviewer() {
	export TUNDISH_AS=reviewer
	: >event-reviewer
	idle
	scene reviewer 'The question wakes the reviewer, who answers:'
	shows "$out"
	types "tundish reply 2 'Yes, the new page is right.'"
}

# hook EVENT [FIELDS] runs the fixer's hook at an event. The first one starts tundish watch.
hook() {
	printf '{"hook_event_name":"%s","session_id":"fixer","cwd":"%s"%s}' "$1" "$PWD" "${2:+,$2}" >"$folder/event-fixer"
	tundish pull --due --hook claude-code --recipe github-watch <"$folder/event-fixer" >>"$folder/setup" 2>&1
}

fixer() {
	export TUNDISH_AS=fixer CLAUDECODE=1 CLAUDE_PID=$$ CLAUDE_CODE_SESSION_ID=fixer
	cd app
	hook SessionStart
	idle
	scene fixer 'A build fails. That wakes the fixer, who asks the reviewer:'
	shows "$out"
	types "tundish send reviewer --wait 10m 'The test is out of date. Fix it?'"
	wait "$reviewer"
	scene fixer 'The fixer reads the answer, pushes a fix, and asks for the result:'
	shows "$out"
	sleep 1 # git logs a push to the second, and the history should show it after the answer
	commit 'Fix the test'
	types 'git push -q && tundish ci'
	shows "$out"
	hook PostToolBatch '"tool_calls":[{"tool_name":"Bash","tool_input":{"command":"git push -q && tundish ci"}}]'
	hook Stop
	: >"$folder/turn-ended" # lets the build end
	idle
	scene fixer 'The pass wakes it again:'
	shows "$out"
	hook SessionEnd

	# tundish watch would stay for the open pull request, and write to the folder while that is being removed.
	# It ends at its next poll once its lock is gone.
	find "$folder" -type f -name poller -exec rm {} +
}

# morning prints the history on a screen of its own.
morning() {
	unset TUNDISH_AS CLAUDECODE CLAUDE_PID CLAUDE_CODE_SESSION_ID CLAUDE_CODE_ENTRYPOINT # you are no agent
	printf '\n%s\n%s\n' 'In the morning, you read what happened:' '$ tundish log'
	code=0
	tundish log 2>"$folder/notes" || code=$?
	fold -s -w 80 "$folder/notes" # tundish leaves a note on one line, however long
	return "$code"
}

show_outbox() (
	enter_scene outbox
	echo 'cat >>received; kill -9 $$' >send.sh
	echo 'grep -q "$TUNDISH_ENTRY" received && echo delivered || echo absent' >has.sh
	echo "outbox: {verify_delay: 1s, routes: [{deliver: 'exec:sh send.sh', verify: 'exec:sh has.sh'}]}" >>config.yml
	echo
	scene program 'The outbox sends a prompt. Its receiver stores it, but dies before it answers:'
	types "tundish outbox accept web deployer 'Now restart the server.'"
	runs 'tundish outbox run --once 2>>log'
	sleep 1
	scene program 'The worker does not send it again. It asks a verifier, which finds the prompt:'
	runs 'tundish outbox run --once 2>>log'
	scene deployer 'The agent has got it once:'
	runs "grep -c 'Now restart the server.' received"
)

# show_checklist puts a script in the place of Claude Code.
show_checklist() (
	enter_scene checklist
	mkdir shop && cd shop
	printf '%s\n' '- [x] Show the total.' '- [ ] Add tests for the cart.' '- [ ] Fix the links in the README.' >TODO.md
	mkdir stand-in
	cat >stand-in/claude <<-'EOF'
		#!/bin/sh
		sleep 1
		case $(cat) in
		*cart*) echo 'I added four tests.' ;;
		*) echo 'I fixed two links.' ;;
		esac
	EOF
	chmod +x stand-in/claude
	PATH=$PWD/stand-in:$PATH
	echo
	scene you 'Each empty checkbox becomes a job for a fresh agent, which a script plays here:'
	runs 'cat TODO.md'
	work="tundish work --file TODO.md -- claude -p 'Do this job:' --permission-mode acceptEdits"
	shows "\$ $work"
	eval "$work" 2>&1 | while read -r line; do shows "$(echo "$line" | sed 's/ --config .* list/ list/')"; done
	scene you 'tundish remembers what is done, so the next run does only new tasks:'
	types "echo '- [ ] Add a coupon field.' >>TODO.md"
	runs 'tundish work --file TODO.md --dry-run' 2>>../setup
)

show_inbox
if [ $# -gt 0 ]; then
	printf '%s\n\n' 'Compiling tundish-net for the other scenes. That too happens only once.'
	"$@"
fi
CGO_ENABLED=0 "${GO:-go}" build -C "$(dirname "$0")" -o "$folder/github" ./github
isolate

# git's command for ssh leads to the folder me/app.git.
export GIT_SSH_COMMAND="sh $folder/ssh" GIT_SSH_VARIANT=simple
printf 'cd "%s" && eval "$2"\n' "$folder" >ssh
printf '[user]\nname = me\nemail = me@example.com\n' >gitconfig
git init -q --bare -b main me/app.git
git init -q -b fix/login app
commit 'Land on /start'
git -C app remote add origin git@github.com:me/app.git
git -C app push -qu origin HEAD >setup

./github & played=$!
until [ -s config.yml ]; do kill -0 "$played"; done
tundish subscribe --as reviewer --recipe github-review >>setup
reviewer & reviewer=$!
played="$played $reviewer"
fixer
morning
show_outbox
show_checklist
echo 'The commands and their output are real. demo/run.sh plays GitHub and the agents.'
