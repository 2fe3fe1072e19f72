package main_test

import (
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/tundish-go/tundish/internal/test/short"
)

// agentScript stands for a script around an agent. The agent needs a moment to clean up, and both exit 0 when
// they are stopped.
const agentScript = `trap 'exit 0' TERM
(trap 'sleep 0.1; echo cleaned >>events; exit 0' TERM; echo $$ >pid; echo ready >>events; while :; do sleep 0.1; done) 2>/dev/null &
wait`

// jobQueue is a folder whose database has the subscription night, with one job.
type jobQueue struct{ front }

func newJobQueue(t *testing.T, rules ...string) jobQueue {
	t.Parallel()
	q := jobQueue{front{T: t, b: builds[0], dir: t.TempDir()}}
	q.run(append(strings.Fields("subscribe night --as worker --queue jobs --share one --consume on-ack"), rules...)...)
	q.run("publish", "jobs", "1")
	return q
}

// runner prepares a runner, which adds its notes to the file log.
func (q jobQueue) runner(script string, flags ...string) *exec.Cmd {
	cmd := command(q.T, q.b, q.dir, append(append([]string{"work", "night"}, flags...), "--", "sh", "-c", script)...)
	log, err := os.OpenFile(filepath.Join(q.dir, "log"), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		q.Fatal(err)
	}
	q.Cleanup(func() { log.Close() })
	cmd.Dir, cmd.Stderr = q.dir, log
	return cmd
}

func (q jobQueue) launch(cmd *exec.Cmd) *exec.Cmd {
	q.Helper()
	if err := cmd.Start(); err != nil {
		q.Fatal(err)
	}
	return cmd
}

func (q jobQueue) read(name string) string {
	if !filepath.IsAbs(name) {
		name = filepath.Join(q.dir, name)
	}
	text, _ := os.ReadFile(name)
	return strings.TrimSpace(string(text))
}

func (q jobQueue) await(file, text string) {
	q.Helper()
	for end := time.Now().Add(time.Minute); !strings.Contains(q.read(file), text); time.Sleep(10 * time.Millisecond) {
		if time.Now().After(end) {
			q.Fatalf("%s never has %q:\n%s", file, text, q.read("log"))
		}
	}
}

func (q jobQueue) wantExit(cmd *exec.Cmd, code int) {
	q.Helper()
	defer time.AfterFunc(time.Minute, func() { cmd.Process.Kill() }).Stop()
	if err := cmd.Wait(); cmd.ProcessState.ExitCode() != code {
		q.Fatalf("the runner ended with %v, want %d:\n%s", err, code, q.read("log"))
	}
}

// Rules: WORK-6.1, WORK-6.2
func TestInterruptedRunnerGivesItsJobBack(t *testing.T) {
	for _, sent := range []syscall.Signal{syscall.SIGINT, syscall.SIGTERM, syscall.SIGHUP} {
		if signal.Ignored(sent) { // the runner would inherit that, whereas it gets the default for a handled signal
			signal.Notify(make(chan os.Signal, 1), sent)
		}
		t.Run(sent.String(), func(t *testing.T) {
			q := newJobQueue(t, "--max-attempts", "1")
			runner := q.launch(q.runner(agentScript))
			q.await("events", "ready")
			runner.Process.Signal(sent)
			q.wantExit(runner, 128+int(sent))
			q.wantExit(q.launch(q.runner("echo attempt $TUNDISH_ATTEMPT >>events")), 0)
			if got := q.read("events"); got != "ready\ncleaned\nattempt 1" {
				t.Errorf("events: %q", got)
			}
		})
	}
}

// Rules: WORK-6.5
func TestShutdownThatReachesTheProgramFirstFinishesNoJob(t *testing.T) {
	short.Skip(t)
	q := newJobQueue(t)
	// The program runs long enough for the longest wait, so that this test has a second to send its signal.
	runner := q.launch(q.runner("sleep 20; echo exiting >events", "--follow"))
	q.await("events", "exiting")
	time.Sleep(50 * time.Millisecond) // the runner sees the exit first, and shows no sign of that
	runner.Process.Signal(syscall.SIGTERM)
	q.wantExit(runner, 143)
	if log := q.read("log"); !strings.Contains(log, "0 done, 0 running, 1 waiting") {
		t.Errorf("the job was not given back:\n%s", log)
	}
}

// Rules: WORK-6.1
func TestRunnerUnderNohupOutlivesItsTerminal(t *testing.T) {
	q := newJobQueue(t)
	runner := q.runner("kill -HUP $PPID; sleep 0.2")
	runner.Path, runner.Args = "/bin/sh", append([]string{"sh", "-c", `trap '' HUP; exec "$@"`, "sh"}, runner.Args...)
	q.wantExit(q.launch(runner), 0)
	q.await("log", "1 done")
}

// Rules: WORK-6.3, WORK-6.4
func TestProgramIsSuspendedAndEndsWithItsRunner(t *testing.T) {
	q := newJobQueue(t)
	runner := q.launch(q.runner("read job; " + agentScript))
	q.await("events", "ready")
	stat := "/proc/" + q.read("pid") + "/stat"
	runner.Process.Signal(syscall.SIGTSTP)
	q.await(stat, ") T ")
	q.await("/proc/"+strconv.Itoa(runner.Process.Pid)+"/stat", ") T ")
	runner.Process.Signal(syscall.SIGCONT)
	q.await(stat, ") S ")

	runner.Process.Kill()
	q.wantExit(runner, -1)
	q.await("events", "cleaned")
	q.until(`"night":"running"`, "show", "1", "--json")
}

// Rules: WORK-3.2, WORK-4.1
func TestRunnerWaitsOutALimitAndTellsTheUserOnce(t *testing.T) {
	short.Skip(t)
	q := newJobQueue(t, "--max-attempts", "1", "--lease", "6s")
	userFile := filepath.Join(q.dir, ".config", "tundish", "config.yml")
	os.MkdirAll(filepath.Dir(userFile), 0o700)
	os.WriteFile(userFile, []byte("format: 1\nnotify: {as: boss}\n"), 0o600)
	began := time.Now()
	runner := q.launch(q.runner(`printf x >>events
case $(cat events) in
x) echo "You've hit your weekly limit"; exit 1 ;;
xx) exit 75 ;;
*) until [ -e go ]; do sleep 0.1; done ;;
esac`))
	q.await("events", "xxx")
	if mail := q.run("list", "mail:boss"); !strings.Contains(mail, "weekly limit") || strings.Contains(mail, "status 75") || time.Since(began) < 12*time.Second {
		t.Errorf("after two pauses and %v, the user has %s", time.Since(began), mail)
	}
	if mail := q.run("list", "mail:boss"); !strings.Contains(mail, "will retry job 1") {
		t.Errorf("the message does not name the job: %s", mail)
	}
	os.WriteFile(filepath.Join(q.dir, "go"), nil, 0o600)
	q.wantExit(runner, 0)
	if mail := q.run("list", "mail:boss"); strings.Contains(mail, "weekly limit") {
		t.Errorf("the message about the pause has stayed: %s", mail)
	}
}

// Rules: WORK-5.1
func TestRunnerWaitsForTheJobOfAnother(t *testing.T) {
	short.Skip(t)
	q := newJobQueue(t)
	first := q.launch(q.runner(agentScript))
	q.await("events", "ready")
	second := q.launch(q.runner("true"))
	q.await("log", "waiting for jobs that run elsewhere")
	first.Process.Signal(syscall.SIGTERM)
	q.wantExit(first, 143)
	q.wantExit(second, 0)
	q.await("log", "1 done")
}

// Rules: WORK-5.2, WORK-5.3, WORK-6.2
func TestFollowingRunnerStopsACancelledJobAndLetsTheMachineSleep(t *testing.T) {
	short.Skip(t)
	q := newJobQueue(t)
	holder := `printf '#!/bin/sh\necho "$$ holds" >awake; exec cat\n' >caffeinate; chmod +x caffeinate`
	if err := exec.Command("sh", "-c", `cd "$0"; `+holder, q.dir).Run(); err != nil { // parallel forks would keep our own file busy
		t.Fatal(err)
	}
	q.b.env = []string{"PATH=" + q.dir + ":" + os.Getenv("PATH"), "DISPLAY=", "WAYLAND_DISPLAY=", "XDG_CURRENT_DESKTOP=", "WSL_DISTRO_NAME="}
	runner := q.launch(q.runner(`[ "$(cat)" = 1 ] || exit 0; `+agentScript, "--follow"))
	q.await("events", "ready")
	q.await("awake", "holds")
	q.run("purge", "jobs", "--yes")
	q.await("log", "job 1 was stopped: it was cancelled")
	q.await("log", "waiting for new jobs")
	if stat := q.read("/proc/" + strings.Fields(q.read("awake"))[0] + "/stat"); stat != "" {
		t.Errorf("the machine is still kept awake: %s", stat)
	}
	q.run("publish", "jobs", "2")
	q.await("log", "job 2 is done")
	runner.Process.Signal(syscall.SIGTERM)
	q.wantExit(runner, 143)
}

// Rules: LIB-3.2, WORK-6.4
func TestSuspensionCostsNeitherTheLeaseNorTheTimeLimit(t *testing.T) {
	short.Skip(t)
	q := newJobQueue(t, "--max-attempts", "1", "--lease", "10s")
	runner := q.launch(q.runner("read job; echo ready >>events; until [ -e go ]; do sleep 0.1; done; sleep 1", "--timeout", "10s"))
	q.await("events", "ready")
	runner.Process.Signal(syscall.SIGTSTP)
	q.await("/proc/"+strconv.Itoa(runner.Process.Pid)+"/stat", ") T ")
	time.Sleep(11 * time.Second) // longer than both
	os.WriteFile(filepath.Join(q.dir, "go"), nil, 0o600)
	runner.Process.Signal(syscall.SIGCONT)
	q.wantExit(runner, 0)
	q.await("log", "1 done")
}

// Rules: WORK-4.4, WORK-7.3
func TestJobsThatAlwaysMeetServerErrorsHoldUpNoOther(t *testing.T) {
	short.Skip(t)
	q := newJobQueue(t, "--max-attempts", "1", "--lease", "5s")
	q.run("publish", "jobs", "2")
	q.run("publish", "jobs", "3")
	q.wantExit(q.launch(q.runner(`[ "$(cat)" = 3 ] || { echo 'API Error: 500'; exit 1; }`)), 1)
	q.await("log", "job 2 cannot run now; pausing for 10 seconds")
	q.await("log", "1 done, 0 running, 0 waiting, 2 dead")
	q.until(": server error", "log")
}

// Rules: WORK-1.4
func TestRunnerOfAMisspeltQueueTakesNoJobOfTheCorrectedOne(t *testing.T) {
	t.Parallel()
	q := jobQueue{front{T: t, b: builds[0], dir: t.TempDir()}}
	q.run("publish", "jobs", "1")
	q.run("publish", "jobs", "2")
	misspelt := q.launch(q.runner("echo wrong >>events", "--queue", "job", "--follow"))
	q.until("started in", "log")
	corrected := q.launch(q.runner("until [ -e go ]; do sleep 0.1; done; echo $TUNDISH_ATTEMPT >>events", "--queue", "jobs"))
	q.wantExit(misspelt, 2)
	os.WriteFile(filepath.Join(q.dir, "go"), nil, 0o600)
	q.wantExit(corrected, 0)
	if got := q.read("events"); got != "1\n1" {
		t.Errorf("events: %q", got)
	}
}

// Rules: WORK-1.4
func TestRunnerWhoseSubscriptionMovesToAnEmptyQueueReportsNoSuccess(t *testing.T) {
	q := newJobQueue(t)
	runner := q.launch(q.runner("echo ready >events; until [ -e go ]; do sleep 0.1; done"))
	q.await("events", "ready")
	q.run(strings.Fields("subscribe night --as worker --queue other --share one --consume on-ack")...)
	os.WriteFile(filepath.Join(q.dir, "go"), nil, 0o600)
	q.wantExit(runner, 2)
	q.await("log", "was moved")
}
