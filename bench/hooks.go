package main

import (
	"context"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"time"
)

// hooks times the line that init writes for Claude Code, in a session without mail, beside
// that of an earlier release. The runs take turns in random order (SES-17).
func hooks(ctx context.Context, dir string, programs []program, o options) error {
	table := []byte("| build | earlier release | 1 worktree | 1,000 worktrees |\n| --- | ---: | ---: | ---: |\n")
	for _, p := range programs {
		var lines [3]command
		for i, d := range []desk{
			{program: filepath.Join(o.hooks, "tundish-"+p.name), flags: "--as fixer"}, {program: p.path}, {program: p.path, closed: 999},
		} {
			var err error
			d.home = filepath.Join(dir, p.name+strconv.Itoa(i))
			if lines[i], err = d.prepare(ctx); err != nil {
				return err
			}
		}
		var took [3][]time.Duration
		for range o.runs {
			for _, i := range rand.Perm(len(lines)) {
				done, err := run(lines[i])
				if err != nil {
					return err
				}
				took[i] = append(took[i], done.wall)
			}
		}
		before, one, many := ms(median(took[0])), ms(median(took[1])), ms(median(took[2]))
		table = fmt.Appendf(table, "| %s | %.2f ms | %.2f ms (%.2f) | %.2f ms (%.2f) |\n", p.name, before, one, one/before, many, many/before)
	}
	_, err := os.Stdout.Write(table)
	return err
}

// desk is a home folder with one open session in a repository.
type desk struct {
	home, program string
	flags         string // of init
	closed        int    // sessions that were open in other folders before
}

// prepare returns the hook that runs after each tool.
func (d desk) prepare(ctx context.Context) (hook command, err error) {
	setup := exec.CommandContext(ctx, "sh", "-ec", `mkdir "$HOME"; cp "$0" "$HOME/tundish"; cd
		git init -qb topic app; git -C app remote add origin git@example.com:me/app.git
		./tundish --db "$HOME/state/t.db" init claude-code --recipe github-ci --yes `+d.flags, d.program)
	setup.Env = append(os.Environ(), "HOME="+d.home, "CLAUDE_CONFIG_DIR=")
	if out, err := setup.CombinedOutput(); err != nil {
		return hook, fmt.Errorf("%w\n%s", err, out)
	}
	for i := range d.closed {
		for _, event := range []string{"SessionStart", "SessionEnd"} {
			if _, err := d.fire("tree"+strconv.Itoa(i), event); err != nil {
				return hook, err
			}
		}
	}
	return d.fire("app", "PostToolBatch")
}

// fire runs the hook of an event as Claude Code does, and returns it.
func (d desk) fire(folder, event string) (hook command, err error) {
	var settings struct {
		Hooks map[string][]struct{ Hooks []struct{ Command string } }
	}
	text, err := os.ReadFile(filepath.Join(d.home, ".claude/settings.json"))
	if err == nil {
		err = json.Unmarshal(text, &settings)
	}
	if err != nil {
		return hook, err
	}
	path := filepath.Join(d.home, folder)
	hook = command{args: []string{"/bin/sh", "-c", settings.Hooks[event][0].Hooks[0].Command}, stdin: filepath.Join(d.home, "input.json"), env: []string{
		"HOME=" + d.home, "CLAUDE_CONFIG_DIR=", "CLAUDE_PROJECT_DIR=" + path, "CLAUDE_CODE_ENTRYPOINT=cli", "CLAUDE_PID=" + strconv.Itoa(os.Getpid()),
	}}
	input := fmt.Appendf(nil, `{"session_id":%q,"transcript_path":%q,"cwd":%q,"hook_event_name":%q}`, folder, path+".jsonl", path, event)
	if err = os.WriteFile(hook.stdin, input, 0o600); err == nil {
		_, err = run(hook)
	}
	return hook, err
}
