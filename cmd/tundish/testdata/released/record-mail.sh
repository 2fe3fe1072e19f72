#!/bin/sh
# Records home folders, each with a session whose mail is saved for a repeat, for upgrade_mail_linux_test.go.
#
# It needs Linux, bubblewrap, script and jq. Build the release from its commit, and run in this folder:
#
#     sh record-mail.sh RELEASE PATH/tundish
set -eu
if [ "$1" != inside ] && [ "$1" != terminal ]; then # a sandbox gives each recording the same paths, and ends its processes
	scenes='replay-saved replay-scheduled'
	[ "$1" != 0.9.0 ] || scenes="turn-open turn-closed $scenes" # for later releases, record-receipts.sh has a failed turn
	for scene in $scenes; do
		bwrap --ro-bind / / --dev /dev --tmpfs /srv --unshare-pid --unshare-net --unshare-uts --hostname example --proc /proc --die-with-parent \
			--ro-bind "$2" /srv/bin/tundish --ro-bind "$2-net" /srv/bin/tundish-net --symlink /bin/sh /srv/bin/codex --ro-bind-data 4 /etc/passwd \
			env -i HOME=/srv/ann PATH=/srv/bin:/usr/bin:/bin sh "$PWD/${0##*/}" inside $scene >"$1/$scene.tar.gz" 4<<-END
				root:x:$(id -u):$(id -g)::/srv/ann:/bin/sh
			END
	done
	exit
fi

t() { tundish --db "$HOME/.local/state/tundish/tundish.db" --now 1800000000 "$@"; }

# hook EVENT [MEMBERS] runs the hook in $settings for $conversation. MEMBERS are further ones of its input.
hook() {
	line=$(jq -r ".hooks.$1[0].hooks[0].command" "$settings")
	printf '{"hook_event_name":"%s","session_id":"%s","cwd":"%s","transcript_path":"%s"%s}' \
		"$1" "$conversation" "$HOME/app" "$transcripts/$conversation.jsonl" "${2:+,$2}" | sh -c "$line --now 1800000000"
}

# A session of Claude Code gets mail in a turn, which an error of the API then ends. No hook runs for that.
fail_turn() {
	settings=.claude/settings.json transcripts=$HOME/.claude/projects/app conversation=failed
	mkdir -p "$transcripts"
	export CLAUDE_CODE_ENTRYPOINT=cli CLAUDE_PID=$$ CLAUDE_PROJECT_DIR="$HOME/app"
	hook SessionStart '"source":"startup"'
	hook UserPromptSubmit '"prompt":"Go on."'

	t send --as ann app.claude 'first saved message'
	hook PostToolBatch
	t send --as ann app.claude 'second saved message'
	hook PostToolBatch

	printf '{"type":"assistant","timestamp":"%s","error":"server_error","apiErrorStatus":500,"isApiErrorMessage":true,"message":{"model":"<synthetic>"}}\n' \
		"$(date -u +%FT%T.%NZ)" >"$transcripts/$conversation.jsonl"
}

# open_thread ID leaves the files by which Codex shows that a terminal has opened a conversation.
open_thread() {
	touch ".codex/thread-writer-locks/$1.lock" ".codex/tui-thread-reference-capabilities/$1" "$transcripts/$1.jsonl"
}

# The user of Codex types /clear during a turn, which goes on off the screen and gets two messages.
# A hook has room for only one of them.
leave_turn() {
	settings=.codex/hooks.json transcripts=$HOME/.codex/sessions conversation=left
	mkdir -p "$transcripts" .codex/thread-writer-locks .codex/tui-thread-reference-capabilities
	open_thread left
	hook SessionStart '"source":"startup"'
	hook UserPromptSubmit '"prompt":"Go on."'

	open_thread shown
	for word in first second; do
		t send --as ann app.codex "$word saved message$(printf ' and so on%.0s' $(seq 500))"
		hook PostToolUse
	done
	hook Stop
}

if [ "$1" = terminal ]; then # this process is Codex
	leave_turn
	conversation=shown
	[ "$2" = replay-saved ] || hook SessionStart '"source":"clear"' # it repeats the first message, and the second stays scheduled
	exit
fi

exec 3>&1 >&2
mkdir -p "$HOME/app"
cd
case $2 in
turn-*)
	t init claude-code --yes
	fail_turn
	[ "$2" = turn-open ] || hook SessionEnd
	;;
replay-*)
	t init codex --yes
	script -qec "exec codex '$0' terminal $2" /dev/null </dev/null
	;;
esac
tar -c --owner=0 --group=0 --numeric-owner --sort=name --exclude='*-shm' .c* .local app | gzip -9n >&3
