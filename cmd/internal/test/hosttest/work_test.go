//go:build linux

package hosttest_test

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"
)

// These jobs of a backlog do not simply succeed.
const (
	impossibleJob  = 1
	interruptedJob = 3
	killedJob      = 5
	cancelledJob   = 7
	limitedJob     = 9
	backlogJobs    = 12
)

// backlog is a project whose jobs two runners do, with the script that the guide of 0.9.0 had.
type backlog struct {
	*run
	line    string           // starts a runner
	runners map[string]child // by worktree
	logs    []string
}

// Rules: WORK-3.2, WORK-6.1, WORK-6.3
func TestTwoRunnersWorkThroughABacklog(t *testing.T) {
	t.Parallel()
	for program, h := range map[string]agent{"claude": claude{}, "codex": codex{}} {
		t.Run(program, func(t *testing.T) {
			t.Parallel()
			b := newBacklog(t, h, program)
			b.writeTasks(h)
			for _, worktree := range []string{"one", "two"} {
				b.git("app", "worktree", "add", "--detach", "../"+worktree)
				b.startRunner(worktree)
			}
			b.restartRunnerOf(interruptedJob, syscall.SIGINT, 130)
			b.restartRunnerOf(killedJob, syscall.SIGKILL, -1)
			b.awaitTests(cancelledJob)
			b.tundish("cancel", fmt.Sprint(cancelledJob))
			for worktree := range b.runners {
				b.awaitExit(worktree, 1) // a dead letter remains
			}
			b.until("no process is left", func() bool { return b.processes("") == nil })
			b.checkMorning()
		})
	}
}

func newBacklog(t *testing.T, h agent, program string) *backlog {
	b := &backlog{run: newRun(t, h), runners: map[string]child{}}
	b.env = append(b.env, claude{}.env(b.run)...)
	b.env = append(b.env, "ANTHROPIC_API_KEY=", "CLAUDE_CODE_OAUTH_TOKEN="+claudeKey, "STUB_KEY=invented-for-the-model")
	b.write(filepath.Join(b.home, ".config/tundish/config.yml"), "format: 1\nnotify:\n  command: [sh, -c, 'cat >>notified']\n")
	b.write(filepath.Join(b.home, ".gitconfig"), "[user]\nname = tester\nemail = tester@example.com\n")
	b.write(filepath.Join(b.work, "Makefile"), "test:\n\t@[ ! -e slow ] || sleep 900$$TUNDISH_ITEM\n")
	b.command(b.env, "sh", "-c", "git switch -qC main && git add Makefile && git commit -qm 'Add tests'")

	b.write(filepath.Join(b.home, "job.sh"), b.read("testdata/job.sh"))
	b.line = "tundish work --file ../app/TODO.md -- sh ../job.sh " + map[string]string{
		"claude": "claude -p 'Do this job:' --permission-mode acceptEdits --allowedTools 'Bash(make test)'",
		"codex":  "codex exec --sandbox workspace-write 'Do this job:'",
	}[program]
	return b
}

// writeTasks gives each job a model of its own, whose steps go on from one run of the host to the next.
func (b *backlog) writeTasks(h agent) {
	runs := func(command string) step { return step{calls: []call{h.shell(command)}} }
	var tasks strings.Builder
	for id := 1; id <= backlogJobs; id++ {
		key, m := b.model.guest()
		fmt.Fprintf(&tasks, "- [ ] Write the file for %s.\n", key)
		solution := runs(fmt.Sprint("touch result-", id))
		solution.arrive = "the last run"
		m.deliver = func(string) {
			if b.testsOf(id) != nil {
				b.t.Errorf("job %d runs in two places", id)
			}
		}
		switch id {
		case impossibleJob: // the host denies this, and the model gives up
			m.steps = []step{runs("touch ../outside")}
		case interruptedJob, killedJob, cancelledJob:
			m.steps = []step{runs("touch slow"), runs("make test"), solution}
		case limitedJob:
			m.steps = []step{runs("touch half"), {reset: time.Now().Add(time.Hour)}, solution}
		default:
			m.steps = []step{solution}
		}
	}
	b.write(filepath.Join(b.work, "TODO.md"), tasks.String())
}

func (b *backlog) startRunner(worktree string) {
	log := fmt.Sprintf("runner-%d.txt", len(b.logs))
	b.logs = append(b.logs, log)
	b.runners[worktree] = b.start([]string{"--default-signal=INT", "sh", "-c", "cd ../" + worktree + " && exec " + b.line}, nil, log)
}

// testsOf returns the processes in which a job's slow tests hang.
func (b *backlog) testsOf(job int) []int { return b.processes(fmt.Sprint("900", job)) }

// awaitTests waits until a job's agent runs the slow tests, and returns its worktree.
func (b *backlog) awaitTests(job int) (worktree string) {
	b.until(fmt.Sprint("the tests run for job ", job), func() bool {
		for _, id := range b.testsOf(job) {
			worktree, _ = os.Readlink(fmt.Sprintf("/proc/%d/cwd", id))
		}
		return worktree != ""
	})
	return filepath.Base(worktree)
}

func (b *backlog) restartRunnerOf(job int, signal syscall.Signal, code int) {
	worktree := b.awaitTests(job)
	syscall.Kill(-b.runners[worktree].cmd.Process.Pid, signal)
	b.awaitExit(worktree, code)
	b.until("the agent's command has ended", func() bool { return b.testsOf(job) == nil })
	b.startRunner(worktree)
}

func (b *backlog) awaitExit(worktree string, code int) {
	select {
	case err := <-b.runners[worktree].ended:
		if b.runners[worktree].cmd.ProcessState.ExitCode() != code {
			b.t.Errorf("the runner in %s ended with %v, want %d", worktree, err, code)
		}
	case <-time.After(3 * patience): // the impossible job waits twice for a minute
		b.t.Fatalf("the runner in %s does not end", worktree)
	}
}

// checkMorning compares what tundish says about each job with the starts of its program and with its branch.
func (b *backlog) checkMorning() {
	var log string
	for _, name := range b.logs {
		log += b.read(filepath.Join(b.root, name))
	}
	notified := b.read(filepath.Join(b.home, "notified"))
	b.t.Logf("the runners:\n%s\nthe notifications:\n%s", strings.Join(regexp.MustCompile(`(?m)^tundish: .*`).FindAllString(log, -1), "\n"), notified)

	starts := map[int]int{impossibleJob: 3, interruptedJob: 2, killedJob: 2, limitedJob: 2}
	for id := 1; id <= backlogJobs; id++ {
		if got, want := strings.Count(log, fmt.Sprintf("job %d starts", id)), cmp.Or(starts[id], 1); got != want {
			b.t.Errorf("job %d was started %d times, want %d", id, got, want)
		}
		shown, _ := b.try(b.env, "tundish", "show", fmt.Sprint(id), "--json")
		changed, noBranch := b.try(b.env, "git", "diff", "--name-only", "main", fmt.Sprint("job/", id))
		isAsExpected := noBranch != nil
		switch id {
		case impossibleJob:
			b.contains(shown, `"state":"dead"`, "The agent has changed nothing.")
		case cancelledJob:
			b.contains(shown, "no item")
		default:
			b.contains(shown, `"state":"done"`, `"resume":"cd `, reply)
			isAsExpected = changed == fmt.Sprint("result-", id)
		}
		if !isAsExpected {
			b.t.Errorf("the branch of job %d changes %q", id, changed)
		}
	}
	if retries := strings.Count(log, "starts attempt"); retries != 3 { // two of the impossible job, one of the killed runner's
		b.t.Errorf("%d attempts were repeated", retries)
	}
	if strings.Count(notified, "is pausing") != 1 || strings.Count(notified, "10 done, 1 dead") != 1 {
		b.t.Error("the user was not told once of the limit, and once of the end")
	}
}

// The tasks break the tests once, ask a question, meet a usage limit and are interrupted.
// Rules: WORK-8.2, WORK-8.3, WORK-8.4, WORK-8.5
func TestTheGuidesCommandMakesACommitOfEachTask(t *testing.T) {
	t.Parallel()
	for program, h := range map[string]agent{"claude": claude{}, "codex": codex{}} {
		t.Run(program, func(t *testing.T) {
			t.Parallel()
			b := newBacklog(t, h, program)
			b.line = regexp.MustCompile(`tundish work --file \S+ --commit .* -- ` + program + ` .*`).FindString(b.read("../../../../docs/guides/jobs.md"))
			b.write(filepath.Join(b.work, "Makefile"), "test:\n\t@[ ! -e broken ] || { echo The cart is broken; false; }\n")
			b.write(filepath.Join(b.work, ".gitignore"), ".env\n")
			b.write(filepath.Join(b.work, ".env"), "mine")
			b.command(b.env, "sh", "-c", "git add Makefile .gitignore && git commit -qm 'Add a check' && git switch -qc night")

			runs := func(command string) step { return step{calls: []call{h.shell(command)}} }
			thinking := step{reached: make(chan struct{}), after: make(chan struct{})}
			var tasks strings.Builder
			for i, steps := range [][]step{
				{runs("touch broken result-1"), {}, runs("rm broken")},
				{},
				{runs("touch half"), {reset: time.Now().Add(time.Hour)}, runs("touch result-3")},
				{runs("touch quarter"), thinking, runs("touch result-4")},
			} {
				key, m := b.model.guest()
				m.steps = steps
				fmt.Fprintf(&tasks, "- [ ] Write file %d\n  It is for %s.\n", i+1, key) // later requests have the subjects of commits
			}
			list := filepath.Join(b.work, strings.Fields(b.line)[3])
			b.write(list, tasks.String())

			b.startRunner("app")
			select {
			case <-thinking.reached:
			case <-time.After(3 * patience): // the limit causes a pause of a minute
				t.Fatal("the last task does not begin")
			}
			syscall.Kill(-b.runners["app"].cmd.Process.Pid, syscall.SIGINT)
			b.awaitExit("app", 130)
			b.startRunner("app")
			b.awaitExit("app", 1) // the question remains

			changes := func(commits string) string {
				return strings.Join(strings.Fields(b.command(b.env, "sh", "-c", "git log --format=tformat:: --name-only "+commits+" | sort")), " ")
			}
			if done, unfinished := changes("main..night"), changes("--branches=unfinished ^night"); done != ": : : result-1 result-3 result-4" || unfinished != ": : half quarter" {
				t.Errorf("the commits change %q, and the unfinished ones %q", done, unfinished)
			}
			b.contains(b.tundish("show", "2", "--json"), `"state":"dead"`, "nothing was changed", reply)
			if b.read(list) != tasks.String() || b.read(filepath.Join(b.work, ".env")) != "mine" {
				t.Error("the user's files have changed")
			}
		})
	}
}
