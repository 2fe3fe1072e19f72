#!/bin/sh
# run.sh BINARY: a build fails, and two agents deal with it. The commands and their
# output are real. A test server plays GitHub, and functions the agents, in a temporary folder.
set -eu

if [ $# -ne 1 ]; then
	echo "usage: demo/run.sh BINARY" >&2
	exit 2
fi
binary=$(cd "$(dirname "$1")" && pwd)/$(basename "$1")
folder=$(mktemp -d)
played=
trap 'kill $played 2>/dev/null || true; rm -rf "$folder"' EXIT
trap 'exit 1' HUP INT TERM
CGO_ENABLED=0 "${GO:-go}" build -C "$(dirname "$0")" -o "$folder/github" ./github
cd "$folder"
export HOME="$folder" # sessions are recorded there
unset TUNDISH_AS CLAUDE_PID CLAUDE_CODE_SESSION_ID
export CLAUDE_CODE_ENTRYPOINT=cli # as in an interactive session
bold='' plain=''
if [ -t 1 ] && [ -z "${NO_COLOR:-}" ]; then
	bold=$(printf '\033[1m') plain=$(printf '\033[0m')
fi

tundish() { "$binary" --config config.yml "$@"; }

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

# idle waits for mail as the hook of an idle session does. The text of a hook begins with
# two lines about the mail as a whole, which are left out here. So is --config in commands:
# the function tundish adds it.
idle() {
	"$binary" --config config.yml wake claude-code 2>"mail-$TUNDISH_AS" &
	wait $! || [ $? -eq 10 ]
	out=$(sed '1,/^tundish: /d; s| --config [^ ]*/config.yml||' "mail-$TUNDISH_AS")
}

github() {
	until tundish agents | grep -q '^fixer.*can_wake=true'; do kill -0 $$; done
	echo 'Two agents are idle. A build fails on GitHub, and tundish watch sees it.'
	./github "$binary" --config config.yml watch --once --repo me/app --branch fix/login >>setup
}

reviewer() {
	export TUNDISH_AS=reviewer
	idle
	scene reviewer '
The question wakes the reviewer, who answers:'
	shows "$out"
	types "tundish reply 2 'Yes, the new page is right.'"
	shows "$out"
}

fixer() {
	export TUNDISH_AS=fixer
	idle
	wait "$github"
	scene fixer '
The failed build wakes the fixer, who asks the reviewer:'
	shows "$out"
	types "tundish send reviewer --wait 10m 'The test is out of date. Fix it?'"
	wait "$reviewer"
	scene fixer '
The command prints the answer. The fixer takes the failed build:'
	shows "$out"
	types 'tundish ack 1'
	shows "$out"
}

printf 'format: 1\ndatabase: demo.db\n' >config.yml
tundish subscribe --as fixer --recipe github-watch --consume on-ack >setup
tundish subscribe --as reviewer --recipe github-review >>setup
reviewer & reviewer=$!
github & github=$!
played="$reviewer $github"
fixer
echo '
The commands and their output are real. demo/run.sh plays GitHub and the agents.
README.md says how to do this with your agents.'
