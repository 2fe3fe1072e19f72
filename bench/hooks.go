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
	"strings"
)

// hooks times the line that init writes for Claude Code, in a session without mail, and a
// publish, beside those of an earlier release (SES-17).
func hooks(ctx context.Context, dir string, programs []program, o options) error {
	table := []byte("| what | build | earlier release, ms | ms | ratio |\n| --- | --- | ---: | ---: | ---: |\n")
	for _, p := range programs {
		const recipe = "--recipe github-ci"
		earlier := desk{program: filepath.Join(o.hooks, "tundish-"+p.name), flags: recipe + " --as fixer"}
		for n, row := range []struct {
			name    string
			desk    desk
			publish bool
		}{
			{name: "idle hook", desk: desk{program: p.path, flags: recipe}},
			{name: "with 1,000 worktrees", desk: desk{program: p.path, flags: recipe, closed: 999}},
			{name: "with --github", desk: desk{program: p.path, flags: "--github"}},
			{name: "publish", desk: desk{program: p.path, flags: recipe}, publish: true},
		} {
			if !strings.Contains(row.name, o.only) {
				continue
			}
			var pair [2]command
			for i, d := range []desk{earlier, row.desk} {
				name := fmt.Sprint(p.name, n*2+i)
				d.home, d.db = filepath.Join(dir, name), filepath.Join(dir, name, "state", "t.db")
				if o.server != "" {
					d.db = o.server + "&schema=" + filepath.Base(dir) + name
				}
				var err error
				if pair[i], err = d.prepare(ctx); err != nil {
					return err
				}
				if row.publish {
					pair[i] = command{args: []string{filepath.Join(d.home, "tundish"), "--db", d.db, "publish", "q", payload()}, env: []string{"HOME=" + d.home}}
				}
			}
			before, now, ratio, err := compareRuns(pair, o.runs)
			if err != nil {
				return err
			}
			table = fmt.Appendf(table, "| %s | %s | %.2f | %.2f | %.3f |\n", row.name, p.name, before, now, ratio)
		}
	}
	_, err := os.Stdout.Write(table)
	return err
}

// compareRuns runs two commands in random order. It returns the medians of their milliseconds and ratios.
func compareRuns(pair [2]command, runs int) (first, second, ratio float64, err error) {
	var took [2][]float64
	var ratios []float64
	for n := range runs {
		for _, i := range rand.Perm(len(pair)) {
			done, err := run(pair[i])
			if err != nil {
				return 0, 0, 0, err
			}
			took[i] = append(took[i], ms(done.wall))
		}
		ratios = append(ratios, took[1][n]/took[0][n])
	}
	return median(took[0]), median(took[1]), median(ratios), nil
}

// desk is a home folder with one open session in a repository. Its remote is not on GitHub, so
// a watcher makes no requests.
type desk struct {
	home, db, program string
	flags             string // of init
	closed            int    // sessions that were open in other folders before
}

// prepare returns the hook that runs after each tool.
func (d desk) prepare(ctx context.Context) (hook command, err error) {
	setup := exec.CommandContext(ctx, "sh", "-ec", `mkdir "$HOME"; cp "$0" "$HOME/tundish"; cp "$0-net" "$HOME/tundish-net"; cd
		git init -qb topic app; git -C app remote add origin git@example.com:me/app.git
		./tundish --db "$1" init claude-code --yes `+d.flags, d.program, d.db)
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
