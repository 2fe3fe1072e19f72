package main_test

import (
	"cmp"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/tundish-go/tundish/adapters/sqlite"
	"github.com/tundish-go/tundish/internal/test/short"
	"github.com/tundish-go/tundish/ports/storage"
)

// healingBound is the time that "Limits" in the guide to waking states.
const healingBound = 3 * time.Minute

// fault is something that goes wrong in the night.
type fault struct {
	name    string
	ends    string // the process that it takes out, if any
	isSlow  bool   // it is noticed only after a minute or so
	mayHeal bool   // alone, it must not keep the failure from waking the session; "codex" is needed for a waiter
	inflict func(u *unattended, ids map[string]int)
}

func allFaults() (faults []fault) {
	for _, part := range []string{"waiter", "poller", "notifier"} {
		for _, signal := range []syscall.Signal{syscall.SIGKILL, syscall.SIGSTOP} {
			name := map[syscall.Signal]string{syscall.SIGKILL: "kill-", syscall.SIGSTOP: "stop-"}[signal] + part
			faults = append(faults, fault{name, part, signal == syscall.SIGSTOP, true, func(_ *unattended, ids map[string]int) {
				_ = syscall.Kill(ids[part], signal) // another fault may have ended it
			}})
		}
	}
	onFiles := func(name, pattern, ends string, change func(path string) error) {
		faults = append(faults, fault{name, ends, false, true, func(u *unattended, _ map[string]int) {
			for _, path := range u.files(pattern) {
				u.must(change(path))
			}
		}})
	}
	garble := func(path string) error { return os.WriteFile(path, []byte("\x00{garbage\n"), 0o600) }
	onFiles("empty-record", "open/*", "", func(path string) error { return os.Truncate(path, 0) })
	onFiles("garble-record", "open/*", "", garble)
	onFiles("garble-waiter-file", "waiters/*", "", garble)
	onFiles("remove-waiter-file", "waiters/*", "", os.RemoveAll)
	onFiles("garble-poller-files", "poller*", "", garble)
	onFiles("remove-poller-files", "poller*", "poller", os.RemoveAll)
	onFiles("garble-notifier-files", "notifier*", "", garble)
	onFiles("remove-notifier-files", "notifier*", "notifier", os.RemoveAll)

	const typo = "format: 1\nwatch: {evry"
	return append(faults,
		fault{"refuse-token", "", false, false, func(u *unattended, _ map[string]int) { u.github.SetToken("another") }},
		fault{"break-configuration", "", true, false, func(u *unattended, _ map[string]int) { u.write("c.yml", typo) }},
		fault{"break-own-configuration", "", true, true, func(u *unattended, _ map[string]int) { u.write("home/.config/tundish/config.yml", typo) }},
		fault{"lock-database", "", true, false, func(u *unattended, _ map[string]int) { u.lockDatabase() }},
	)
}

// lockDatabase holds the write lock until the test ends, or unlock is called.
func (u *unattended) lockDatabase() (unlock func()) {
	u.Helper()
	store, err := sqlite.Open(u.Context(), u.path("t.db"), sqlite.Options{})
	u.must(err)
	locked, release := make(chan error, 2), make(chan struct{})
	var holding sync.WaitGroup
	holding.Go(func() {
		locked <- store.Update(u.Context(), func(storage.Writer) error { locked <- nil; <-release; return nil })
		_ = store.Close()
	})
	u.must(<-locked)
	unlock = sync.OnceFunc(func() { close(release); holding.Wait() })
	u.Cleanup(unlock)
	return unlock
}

// randomFaults returns two to four faults. They spare one process, because nothing else runs at night.
func randomFaults(random *rand.Rand, from []fault) (faults []fault) {
	spared := []string{"waiter", "poller", "notifier"}[random.IntN(3)]
	from = slices.DeleteFunc(slices.Clone(from), func(f fault) bool { return f.ends == spared })
	random.Shuffle(len(from), func(i, j int) { from[i], from[j] = from[j], from[i] })
	return from[:2+random.IntN(3)]
}

// survive inflicts faults, and lets the build fail. It demands that the session is woken, or else that
// status and doctor say why not and the user is notified. With mustWake, only waking will do.
func (u *unattended) survive(faults []fault, mustWake bool) {
	u.Helper()
	ids := map[string]int{"waiter": u.waiterPID(), "poller": u.sessions.PollerPID(), "notifier": u.sessions.Notifier().Health().PID}
	reason := regexp.MustCompile(`mail cannot wake|mail does not reach|no build (or review )?is seen|tundish watch has stopped|\.yml:\d`)
	if before := u.output("status --all") + u.notified(); reason.MatchString(before) || min(ids["waiter"], ids["poller"], ids["notifier"]) <= 0 {
		u.Fatalf("before any fault, the processes are %v:\n%s", ids, before)
	}
	for _, f := range faults {
		u.Log(f.name)
		f.inflict(u, ids)
	}
	u.job.Fail("Run tests", failedTest)
	failedBuild := regexp.MustCompile(`(?m)^tundish: checks have failed on .*\n?`)

	for began := time.Now(); time.Since(began) < healingBound; time.Sleep(time.Second) { // the processes give no notice
		if u.isWoken() {
			u.Logf("woken after %.0f s", time.Since(began).Seconds())
			return
		}
		notified := u.notified()
		if mustWake && faults[0].isSlow { // a failed build notifies sooner than a stuck process is replaced
			notified = failedBuild.ReplaceAllString(notified, "")
		}
		if notified != "" && reason.MatchString(u.output("status --all")) {
			if wrong := regexp.MustCompile(`(?m)^wrong .*`).FindAllString(u.output("doctor"), -1); slices.ContainsFunc(wrong, reason.MatchString) {
				u.Logf("after %.0f s, the user reads %s", time.Since(began).Seconds(), u.notified())
				if mustWake {
					u.Error("the fault should have healed")
				}
				return
			}
		}
	}
	u.Fatalf("the notifications are %q\n%s\n%s\n%s", u.notified(), u.output("status --all"), u.output("doctor"), u.output("log"))
}

// sideBySide runs subtests that mostly wait. Unlike t.Parallel, it is not limited by the processors.
func sideBySide(t *testing.T, tests map[string]func(*testing.T)) {
	var running sync.WaitGroup
	slots := make(chan struct{}, 12)
	for name, test := range tests {
		running.Go(func() {
			slots <- struct{}{}
			defer func() { <-slots }()
			t.Run(name, test)
		})
	}
	running.Wait()
}

// TUNDISH_LONG=1 runs each fault once and twenty seeds, from TUNDISH_HEAL_SEED or 1. Otherwise two seeds
// choose among the faults that are noticed quickly.
// Rules: HEAL-1.1, HEAL-2.1, HEAL-3.1, HEAL-3.2, HEAL-3.3, HEAL-4.1
func TestAFailedBuildGetsThroughRandomFaults(t *testing.T) {
	short.Skip(t)
	t.Parallel()
	faults, seeds, hosts := allFaults(), 20, []string{"claude-code", "codex"}
	tests := map[string]func(*testing.T){}
	if os.Getenv("TUNDISH_LONG") == "" {
		faults, seeds = slices.DeleteFunc(faults, func(f fault) bool { return f.isSlow }), 2
	} else {
		for i, f := range faults {
			for _, agentHost := range hosts {
				tests[f.name+"-"+agentHost] = func(t *testing.T) {
					mustWake := f.mayHeal && (f.ends != "waiter" || agentHost == "codex")
					newUnattended(t, builds[i%min(2, len(builds))], agentHost).begin().survive([]fault{f}, mustWake)
				}
			}
		}
	}
	first, _ := strconv.Atoi(cmp.Or(os.Getenv("TUNDISH_HEAL_SEED"), "1"))
	for seed := first; seed < first+seeds; seed++ {
		tests[fmt.Sprint("seed-", seed)] = func(t *testing.T) {
			random := rand.New(rand.NewPCG(uint64(seed), 0))
			newUnattended(t, builds[random.IntN(min(2, len(builds)))], hosts[seed%2]).begin().survive(randomFaults(random, faults), false)
		}
	}
	sideBySide(t, tests)
}

// The hook that starts the waiter runs only once, and here it has failed.
// Rules: HEAL-2.2
func TestAnyPromptStartsTheFirstWaiterOfCodex(t *testing.T) {
	short.Skip(t)
	t.Parallel()
	u := newUnattended(t, builds[0], "codex")
	u.await("a waiter runs", func() bool { u.turn(); return u.waiterPID() > 0 })
	u.job.Fail("Run tests", failedTest)
	u.await("the failure wakes the session", u.isWoken)
}

// Rules: HEAL-2.3
func TestAPromptHandsItsTokenToAPollerWithoutALogin(t *testing.T) {
	short.Skip(t)
	t.Parallel()
	u := newUnattended(t, builds[0], "claude-code").begin()
	u.github.SetToken("renewed")
	u.await("the poller retires", func() bool { return u.sessions.PollerHealth(true).Retired })
	fmt.Fprintln(u.script, "export GH_TOKEN=renewed")
	u.turn()
	u.job.Fail("Run tests", failedTest)
	u.await("the failure wakes the session", u.isWoken)
}

// Rules: HEAL-2.1, HEAL-2.5
func TestTheNotifierRestartsAPollerThatWasKilledAfterTheLastSession(t *testing.T) {
	short.Skip(t)
	t.Parallel()
	e := newEvening(t, builds[0])
	e.quit()
	if poller := e.sessions.PollerPID(); poller <= 0 || syscall.Kill(poller, syscall.SIGKILL) != nil {
		t.Fatalf("cannot kill the poller, process %d", poller)
	}
	e.job.Fail("Run tests", failedTest)
	e.await("the user hears of the failure", func() bool { return strings.Contains(e.notified(), "checks have failed on fix") })
	e.awaitEnd()
}

// Rules: HEAL-3.1
func TestAStuckWaiterDoesNotCountAsListening(t *testing.T) {
	short.Skip(t)
	t.Parallel()
	u := newUnattended(t, builds[0], "claude-code").begin()
	u.await("mail can wake the session", func() bool { return strings.Contains(u.output("agents --json"), `"can_wake":true`) })
	u.must(syscall.Kill(u.waiterPID(), syscall.SIGSTOP))
	file, lastBeat := u.files("waiters/*.json")[0], regexp.MustCompile(`"unix":\d+,"awake":\d+`)
	u.await("the waiter is stuck", func() bool { // it may write once more before it stops
		text, err := os.ReadFile(file)
		u.must(err)
		u.must(os.WriteFile(file, lastBeat.ReplaceAll(text, []byte(`"unix":1`)), 0o600))
		return strings.Contains(u.output("status --all"), "its waiter makes no progress")
	})
	if agents := u.output("agents --json"); !strings.Contains(agents, `"can_wake":false`) {
		t.Errorf("the agents are %s", agents)
	}
}

// Rules: HEAL-2.3
func TestAPollerKeepsItsTokenWhenAnotherServerLacksALogin(t *testing.T) {
	t.Parallel()
	u := newUnattended(t, builds[0], "claude-code")
	u.write("c.yml", strings.Replace(u.read("c.yml"), "hosts: {", "hosts: {git.example: {api: '"+u.api+"'}, ", 1))
	u.await("GitHub is polled", func() bool { u.turn(); return u.github.Counts().Requests > 0 })
	fmt.Fprintln(u.script, "unset GH_TOKEN")
	u.run("git remote set-url origin git@git.example:me/app.git")
	u.await("the poller retires", func() bool { u.turn(); return u.files("poller.retired") != nil })
	log := u.sessions.Records.PollerFiles().Log // a start empties it
	u.must(log.Say("not replaced"))
	if u.turn(); log.Read().LastWords != "not replaced" {
		t.Error("a prompt without the token has replaced the poller")
	}
}

// Rules: HEAL-3.4
func TestTheUserIsNotifiedOfADestroyedDatabase(t *testing.T) {
	t.Parallel()
	u := newUnattended(t, builds[0], "claude-code").begin()
	u.write("garbage", strings.Repeat("garbage\n", 1000))
	u.must(errors.Join(os.Remove(u.path("t.db-wal")), os.Remove(u.path("t.db-shm")), os.Rename(u.path("garbage"), u.path("t.db"))))
	u.await("the user is notified", func() bool { return strings.Contains(u.notified(), "the database cannot be read") })
	if report := u.output("doctor"); !regexp.MustCompile(`(?m)^wrong +database`).MatchString(report) {
		t.Errorf("doctor does not say why:\n%s", report)
	}
}
