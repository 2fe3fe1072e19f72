package main

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"time"
)

// countingGit adds a line to a file for each call.
const countingGit = "#!/bin/sh\necho >>\"$HOME/calls\"\nexec \"$REAL_GIT\" \"$@\"\n"

// noteUsage is the check. It runs before the first job and within each, and notes how many calls of git there have been,
// and how many ticks of processor time the runner and its finished children have used.
const noteUsage = `echo $(wc -l <"$HOME/calls") $(sed 's/.*) //' /proc/$PPID/stat | cut -d' ' -f12-15) >>"$HOME/usage"`

// tick is the unit of the times in /proc.
const tick = 10 * time.Millisecond

// project gives the sizes of a repository and of its checklist.
type project struct{ files, commits, tasks int }

// jobCost is what one job costs, on average.
type jobCost struct {
	calls            float64
	runner, children time.Duration
}

// commitJobs measures tundish work --commit in a small repository, with a long history, with a long list, and with many files.
func commitJobs(ctx context.Context, dir string, programs []program, files int) (missed error) {
	_, _ = fmt.Fprintf(os.Stdout, "%s\n\n| build | files | commits | tasks | calls of git for a job | the runner, processor ms a job | git and the other children |\n|---|---:|---:|---:|---:|---:|---:|\n", machine())
	for _, p := range programs {
		var firstCalls float64
		for _, size := range []project{{100, 1, 21}, {100, 20_000, 21}, {100, 1, 201}, {files, 1, 21}} {
			cost, err := runCommits(ctx, dir, p, size)
			if err != nil {
				return err
			}
			_, _ = fmt.Fprintf(os.Stdout, "| %s | %d | %d | %d | %g | %.0f | %.0f |\n", p.name, size.files, size.commits, size.tasks, cost.calls, ms(cost.runner), ms(cost.children))
			if firstCalls = cmp.Or(firstCalls, cost.calls); cost.calls != firstCalls {
				missed = fmt.Errorf("the calls of git for a job of the %s build depend on the project", p.name)
			}
		}
	}
	return missed
}

// runCommits lets a runner commit a new file for each task.
func runCommits(ctx context.Context, dir string, p program, size project) (cost jobCost, _ error) {
	home, err := os.MkdirTemp(dir, "commits-")
	if err != nil {
		return cost, err
	}
	defer func() { _ = os.RemoveAll(home) }() // the benchmark's folder is removed later anyway
	git, err := exec.LookPath("git")
	if err != nil {
		return cost, err
	}

	var checklist []byte
	for n := range size.tasks {
		checklist = fmt.Appendf(checklist, "- [ ] Add the file number %d\n", n)
	}
	if err := cmp.Or(
		os.WriteFile(filepath.Join(home, "TODO.md"), checklist, 0o600),
		os.WriteFile(filepath.Join(home, "git"), []byte(countingGit), 0o700),
		os.WriteFile(filepath.Join(home, ".gitconfig"), []byte("[user]\nname = dev\nemail = dev@example.com\n"), 0o600),
	); err != nil {
		return cost, err
	}

	const script = `git init -qb night shop; cd shop; git fast-import --quiet; git reset -q --hard
		PATH=$HOME:$PATH "$0" --db ../jobs.db work --file ../TODO.md --commit --check "$1" -- sh -c 'cat >job-$TUNDISH_ITEM'`
	night := exec.CommandContext(ctx, "sh", "-ec", script, p.path, noteUsage)
	night.Dir, night.Stdin = home, bytes.NewReader(size.history())
	night.Env = append(os.Environ(), "HOME="+home, "REAL_GIT="+git, "GIT_CONFIG_NOSYSTEM=1", "GIT_CONFIG_GLOBAL="+filepath.Join(home, ".gitconfig"))
	if output, err := night.CombinedOutput(); err != nil {
		return cost, fmt.Errorf("%w: %s", err, output)
	}

	usage, err := os.ReadFile(filepath.Join(home, "usage"))
	if err != nil {
		return cost, err
	}
	return costBetweenChecks(strings.Split(strings.TrimSpace(string(usage)), "\n")[1:])
}

// history returns the input of git fast-import. Its commits are older than any job.
func (size project) history() (stream []byte) {
	for commit := range size.commits {
		stream = fmt.Appendf(stream, "commit refs/heads/night\ncommitter dev <dev@example.com> %d +0000\ndata 4\nWork\n", 1_600_000_000+commit)
		for file := 0; commit == 0 && file < size.files; file++ {
			stream = fmt.Appendf(stream, "M 100644 inline package-%d/file-%d.txt\ndata <<END\n%[2]d\nEND\n", file/100, file)
		}
	}
	return stream
}

// costBetweenChecks divides what was used from the first job's check to the last one's.
func costBetweenChecks(lines []string) (cost jobCost, _ error) {
	first, last := strings.Fields(lines[0]), strings.Fields(lines[len(lines)-1])
	var used [5]float64 // calls; the runner's user and system time; those of its children
	if len(first) != len(used) || len(last) != len(used) {
		return cost, fmt.Errorf("the check has noted %q; this benchmark needs Linux", lines[0])
	}
	for i := range used {
		from, fromErr := strconv.ParseFloat(first[i], 64)
		to, toErr := strconv.ParseFloat(last[i], 64)
		if err := cmp.Or(fromErr, toErr); err != nil {
			return cost, err
		}
		used[i] = (to - from) / float64(len(lines)-1)
	}
	return jobCost{calls: used[0], runner: time.Duration((used[1] + used[2]) * float64(tick)), children: time.Duration((used[3] + used[4]) * float64(tick))}, nil
}
