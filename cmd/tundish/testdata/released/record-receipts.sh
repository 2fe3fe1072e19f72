#!/bin/sh
# Records home folders, each with a session of Claude Code whose saved mail has a different receipt, for
# upgrade_receipts_linux_test.go. Releases have receipts from 0.10.0 on.
#
# It needs Linux, bubblewrap and jq. Build the release from its commit, and run in this folder:
#
#     sh record-receipts.sh RELEASE PATH/tundish
set -eu
if [ "$1" != inside ]; then # a sandbox gives each recording the same paths, and ends its processes
	scenes='mail-unconfirmed mail-lost mail-answered-failed'
	[ "$1" = 0.10.0 ] || scenes="$scenes mail-overtaken mail-go-on mail-question"
	for scene in $scenes; do
		bwrap --ro-bind / / --dev /dev --tmpfs /srv --unshare-pid --unshare-net --unshare-uts --hostname example --proc /proc --die-with-parent \
			--ro-bind "$2" /srv/bin/tundish --ro-bind "$2-net" /srv/bin/tundish-net --ro-bind-data 4 /etc/passwd \
			env -i HOME=/srv/ann PATH=/srv/bin:/usr/bin:/bin sh "$0" inside $scene >"$1/$scene.tar.gz" 4<<-END
				root:x:$(id -u):$(id -g)::/srv/ann:/bin/sh
			END
	done
	exit
fi
exec 3>&1 >&2
transcript=$HOME/.claude/projects/app/recorded.jsonl
mkdir -p "$HOME/app" "${transcript%/*}"
cd

t() { tundish --db "$HOME/.local/state/tundish/tundish.db" --now 1800000000 "$@"; }

# hook EVENT [MEMBERS] runs a hook, and keeps its text for the model in $context. MEMBERS are further ones of its input.
hook() {
	line=$(jq -r ".hooks.$1[0].hooks[0].command" .claude/settings.json)
	printf '{"hook_event_name":"%s","session_id":"recorded","cwd":"%s","transcript_path":"%s"%s}' "$1" "$HOME/app" "$transcript" "${2:+,$2}" |
		CLAUDE_CODE_ENTRYPOINT=cli CLAUDE_PID=$$ CLAUDE_PROJECT_DIR=$HOME/app sh -c "$line --now 1800000000" >output
	context=$(jq -c '[.hookSpecificOutput.additionalContext]' output)
}

# log ID PARENT MEMBERS adds an entry to the transcript, which is a tree.
log() { printf '{"uuid":"%s","parentUuid":"%s","timestamp":"%s",%s}\n' "$1" "$2" "$(date -u +%FT%T.%NZ)" "$3" >>"$transcript"; }
log_context() { log "$1" "$2" "\"type\":\"attachment\",\"attachment\":{\"type\":\"hook_additional_context\",\"content\":$context}"; }

prompt='"type":"user","message":{"role":"user","content":"Go on."}'
answer='"type":"assistant","message":{"model":"opus"}'

# The first turn ends well, with the entry "rest". The prompt of the second brings two messages.
t init claude-code --yes
hook SessionStart '"source":"startup"'
log_context greeting ''
hook UserPromptSubmit '"prompt_id":"first","prompt":"Go on."'
log first greeting "$prompt"
log answer first "$answer"
hook Stop '"prompt_id":"first"'
log rest answer '"type":"system","subtype":"stop_hook_summary"'

t send --as ann app.claude 'first saved message'
if [ "$2" = mail-question ]; then
	t send --as ann app.claude 'second saved message' --wait 2h &
	until t show 2; do sleep 1; done
else
	t send --as ann app.claude 'second saved message'
fi
hook UserPromptSubmit '"prompt_id":"second","prompt":"Go on."'
log second rest "$prompt"
log_context mail second

if [ "$2" = mail-overtaken ]; then # the position moves past a later item
	t send --as ann app.claude 'a later message'
	t pull --due --as app.claude
fi

case $2 in
mail-unconfirmed) ;; # the user takes the prompt back with Esc, for which no hook runs
mail-lost | mail-overtaken) # the user also compacts, so that only the summarizer has read the mail
	log compacted '' '"type":"system","subtype":"compact_boundary"'
	hook SessionStart '"source":"compact"'
	log_context summary compacted
	;;
mail-question) # the model calls a tool while the sender waits
	log call mail "$answer"
	hook PostToolBatch '"prompt_id":"second"'
	;;
mail-answered-failed | mail-go-on) # the model calls a tool, and its next request fails
	log call mail "$answer"
	hook PostToolBatch '"prompt_id":"second"'
	log result call '"type":"user","message":{"role":"user","content":[{"type":"tool_result","content":"pushed"}]}'
	log error result '"type":"assistant","error":"server_error","apiErrorStatus":500,"isApiErrorMessage":true,"message":{"model":"<synthetic>"}'
	;;
esac

if [ "$2" = mail-go-on ]; then # the user takes back the prompt that asks the agent to continue
	hook UserPromptSubmit '"prompt_id":"retry","prompt":"Go on."'
	log retry error "$prompt"
	log_context request retry
fi
tar -c --owner=0 --group=0 --numeric-owner --sort=name --exclude='*-shm' .c* .local app | gzip -9n >&3
