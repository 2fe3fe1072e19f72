package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
)

// desk is a home folder with one open session of Claude Code, in the repository app. Its remote
// is not on GitHub, so a watcher makes no requests.
type desk struct {
	home, db, program string
	flags             string // of init
	closed            int    // sessions that were open in other folders before
	pushes            int    // branches that the session has pushed; the last one is checked out
	userMail          int    // open messages of another agent to the user
	sources           int    // entries of sources.yml, which have run and are not due
}

// open installs the program and begins the session.
func (d desk) open(ctx context.Context) error {
	_, err := d.shell(ctx, `mkdir "$HOME"; cp "$0" "$HOME/tundish"; cp "$0-net" "$HOME/tundish-net"; cd
		git config --global user.name me; git config --global user.email me@example.com
		git init -q --bare me/app.git; git init -qb topic app; git -C app remote add origin git@example.com:me/app.git
		echo 'format: 1' >c.yml; ./tundish --db "$1" init claude-code --yes `+d.flags)
	if err != nil {
		return err
	}

	for i := range d.closed {
		if err := d.fire("tree"+strconv.Itoa(i), event{Name: "SessionStart"}, event{Name: "SessionEnd"}); err != nil {
			return err
		}
	}
	if err := d.fire("app", event{Name: "SessionStart"}, prompt()); err != nil {
		return err
	}

	for i := range d.pushes {
		line := fmt.Sprintf("git switch -c %s && git commit --allow-empty -m fix && git push -u origin HEAD", branch(i))
		out, err := d.shell(ctx, "cd ~/app; "+line)
		if err == nil {
			err = d.fire("app", afterCommand(line, string(out)))
		}
		if err != nil {
			return err
		}
	}

	for range d.userMail {
		if _, err := d.shell(ctx, `~/tundish --db "$1" send "$(id -un)" 'The build is fixed.' --as other`); err != nil {
			return err
		}
	}

	if err := d.defineSources(ctx); err != nil {
		return err
	}

	// A publish empties SQLite's log. Reading a long one would hide a difference between two hooks.
	_, err = d.shell(ctx, `~/tundish --db "$1" publish other {}`)
	return err
}

// replaceProgram installs a new copy of the same program. On a virtual machine, one copy can start a few percent
// more slowly than another for as long as it exists, and more runs of that copy would not average this out.
func (d desk) replaceProgram(ctx context.Context) error {
	_, err := d.shell(ctx, `cd; cp -p tundish copy; mv copy tundish`)
	return err
}

// defineSources writes sources.yml, and runs each of its entries once.
func (d desk) defineSources(ctx context.Context) error {
	for i := range d.sources {
		_, err := d.shell(ctx, fmt.Sprintf(`mkdir -p ~/.config/tundish; cat >>~/.config/tundish/sources.yml <<-END
			issues%[1]d:
			  to: app.claude
			  every: 1d
			  command: [echo, '[]']
			  jq: '.[] | {number, title, url}'
			  id: .number
			  text: Read each issue, and propose a fix. Send me your proposal with tundish send.
			END
			~/tundish --config ~/c.yml --db "$1" sources run issues%[1]d`, i))
		if err != nil {
			return err
		}
	}
	return nil
}

func branch(i int) string { return fmt.Sprintf("fix/issue-%03d", i) }

// checkPushes fails unless the session follows all branches that it has pushed.
func (d desk) checkPushes(ctx context.Context) error {
	agents, err := d.shell(ctx, `~/tundish --db "$1" agents --json`)
	for i := 0; i < d.pushes && err == nil; i++ {
		if !bytes.Contains(agents, []byte(branch(i))) {
			err = fmt.Errorf("the session does not follow %s: %s", branch(i), agents)
		}
	}
	return err
}

func (d desk) env() []string {
	return []string{"HOME=" + d.home, "CLAUDE_CONFIG_DIR=", "GIT_CONFIG_NOSYSTEM=1", "GIT_CONFIG_GLOBAL=" + filepath.Join(d.home, ".gitconfig")}
}

// shell runs a script with the program in $0 and the database in $1. In place of ssh, git runs
// the server's command in the home folder.
func (d desk) shell(ctx context.Context, script string) ([]byte, error) {
	cmd := exec.CommandContext(ctx, "sh", "-ec", script, d.program, d.db)
	cmd.Env = append(append(os.Environ(), d.env()...), "GIT_SSH_VARIANT=simple", `GIT_SSH_COMMAND=sh -c 'cd && eval "$1"'`)
	out, err := cmd.CombinedOutput()
	if err != nil {
		err = fmt.Errorf("%w\n%s", err, out)
	}
	return out, err
}

// event is what Claude Code tells a hook.
type event struct {
	Session    string           `json:"session_id"`
	Transcript string           `json:"transcript_path"`
	Folder     string           `json:"cwd"`
	Name       string           `json:"hook_event_name"`
	Prompt     string           `json:"prompt,omitempty"`
	Calls      []map[string]any `json:"tool_calls,omitempty"`
}

func prompt() event { return event{Name: "UserPromptSubmit", Prompt: "Go on."} }

func afterCommand(line, output string) event {
	call := map[string]any{"tool_name": "Bash", "tool_input": map[string]string{"command": line}, "tool_response": output}
	return event{Name: "PostToolBatch", Calls: []map[string]any{call}}
}

// fire runs the hooks of some events for the session in a folder.
func (d desk) fire(folder string, events ...event) error {
	for _, e := range events {
		hook, err := d.hook(folder, e)
		if err == nil {
			_, err = run(hook)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// hook returns the command that Claude Code runs at an event. It is valid until the next call.
// Without a hook for the event, it does nothing.
func (d desk) hook(folder string, e event) (command, error) {
	hooks, err := d.installedHooks(e.Name)
	if err != nil {
		return command{}, err
	}

	path, line := filepath.Join(d.home, folder), ":"
	if len(hooks) > 0 {
		line = hooks[0].Command
	}
	hook := command{
		args: []string{"/bin/sh", "-c", line}, stdin: filepath.Join(d.home, "input.json"),
		env: append(d.env(), "CLAUDE_PROJECT_DIR="+path, "CLAUDE_CODE_ENTRYPOINT=cli", "CLAUDE_PID="+strconv.Itoa(os.Getpid())),
	}

	e.Session, e.Transcript, e.Folder = folder, path+".jsonl", path
	text, err := json.Marshal(e)
	if err == nil {
		err = os.WriteFile(hook.stdin, text, 0o600)
	}
	return hook, err
}

// installedHook is a hook in the settings of Claude Code.
type installedHook struct {
	Command     string
	AsyncRewake bool // it waits for mail
}

// installedHooks returns the hooks that init has written for an event.
func (d desk) installedHooks(event string) (hooks []installedHook, err error) {
	var settings struct {
		Hooks map[string][]struct{ Hooks []installedHook }
	}
	text, err := os.ReadFile(filepath.Join(d.home, ".claude/settings.json"))
	if err == nil {
		err = json.Unmarshal(text, &settings)
	}
	for _, group := range settings.Hooks[event] {
		hooks = append(hooks, group.Hooks...)
	}
	return hooks, err
}
