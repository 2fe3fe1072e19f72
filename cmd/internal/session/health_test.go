package session

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/domain/history"
	rules "github.com/tundish-go/tundish/cmd/internal/domain/session"
	"github.com/tundish-go/tundish/cmd/internal/lib/searchpath"
	"github.com/tundish-go/tundish/cmd/internal/session/records"
)

// Rules: HEAL-3.1
func TestAMissingWaiterIsListedAndNotifiesOnlyOfMailThatWakes(t *testing.T) {
	d := newDesk(t)
	d.clock.followMachine()
	w := d.start("claude-code", d.clone("app", "me/app", "fix"))
	w.hook.Recipes = []string{"github-watch"}
	w.hook.Launch.WaiterArgs = func() []string { return []string{"wake"} }
	w.fire("SessionStart")
	w.fire("Stop")
	notifies := func() bool {
		d.clock.sleep(time.Minute)
		return len(d.Unreachable(t.Context(), d.inbox, d.clock.Now())) > 0
	}
	d.is(d.reasons(), "")
	d.news("fix", "MERGED", false)
	if notifies() {
		t.Error("mail that wakes nobody notifies")
	}
	d.is(d.reasons(), "app.claude: waiter missing")
	if d.news("fix", "RED", true); !notifies() {
		t.Error("a failure notifies nobody")
	}
	_, err := d.Pause(t.Context(), rules.Pause{Until: d.clock.Now().Add(time.Hour)}, d.clock.Now())
	if d.must(err); notifies() {
		t.Error("a paused session notifies")
	}
}

// Rules: WAKE-7.2, LOG-1.4
func TestANoticeWithoutEffectIsRepeatedTwice(t *testing.T) {
	d, notices := newDesk(t), 0
	w := d.transcribed("claude-code")
	w.hook.Host.Sessions.Notify = func(context.Context, searchpath.Lookup, string, string) error { notices++; return nil }
	d.send("app.claude", "letter")
	for _, want := range []int{1, 1, 2, 2, 3, 3, 3, 3} {
		if w.woken(); notices != want {
			t.Fatalf("there were %d notices, want %d", notices, want)
		}
		d.clock.sleep(20 * time.Second)
	}
	if got := w.waiter.nextBlocker.Reason; got != rules.NoticeIgnored || len(w.waiter.Woken) != 3 {
		t.Errorf("the blocker is %q, and %d notices count for the limit", got, len(w.waiter.Woken))
	}
	told := func() (kinds []string) {
		var entries []history.Entry
		for event := range d.History(records.EventQuery{}) {
			entries = append(entries, history.Entry{Event: event})
		}
		slices.Reverse(entries)
		for _, entry := range history.Condense(entries) {
			if entry.Kind == history.Notice || entry.Kind == history.Woken {
				kinds = append(kinds, string(entry.Kind))
			}
		}
		return kinds
	}
	d.is(strings.Join(told(), " "), strings.TrimSpace(strings.Repeat("notice ", 3)))

	d.has(w.fire("Stop"), "letter")
	w.fire("Stop")
	d.send("app.claude", "another")
	w.hook.Input.Notice = true
	d.has(w.woken()+w.fire("UserPromptSubmit"), "another")
	d.is(strings.Join(told(), " "), strings.Repeat("notice ", 3)+"woken")
}

// Rules: HEAL-4.1
func TestAWaiterRestoresALostRecordButNotAClosedOne(t *testing.T) {
	d := newDesk(t)
	w := d.claude(d.clone("app", "me/app", "main"), "app.claude ")
	d.isEmpty(w.woken())
	path := filepath.Join(d.Records.Folder(), "open", w.record().Key)
	for _, damage := range []func() error{func() error { return os.Truncate(path, 0) }, func() error { return os.Remove(path) }} {
		d.must(damage())
		d.isEmpty(w.woken())
		d.is(w.record().Name, "app.claude")
	}
	d.must(d.End(t.Context(), d.inbox, &w.hook))
	if w.woken(); len(d.Records.Sessions()) != 0 {
		t.Error("a closed session is open again")
	}
}

// Rules: HEAL-1.1
func TestAProcessThatWasSuspendedCallsNoOtherStuck(t *testing.T) {
	d := newDesk(t)
	silent := rules.Health{PID: 7, Silence: time.Hour}
	keeper := d.NewKeeper(Launch{}, PartWaiter)
	if keeper.Tend(t.Context(), &Record{}); !d.judge(silent).IsStuck() {
		t.Error("an hour of silence is not stuck")
	}
	keeper.lastLook = keeper.lastLook.Add(-time.Hour)
	if keeper.Tend(t.Context(), &Record{}); d.judge(silent).IsStuck() {
		t.Error("the other process had no time to show progress")
	}
}

// Rules: HEAL-2.4, HEAL-3.3
func TestANotifierThatKeepsDyingIsReportedOnce(t *testing.T) {
	d := newDesk(t)
	d.claude(d.clone("app", "me/app", "main"), "app.claude ")
	told := filepath.Join(d.Home, "told")
	keeper := d.NewKeeper(Launch{Program: "true", NotifyCommand: func() []string { return []string{"sh", "-c", "cat >>" + told} }}, PartPoller)
	log := d.Records.NotifierFiles().Log
	for want := 1; want <= 6; want++ {
		keeper.tendNotifier(t.Context(), "")
		keeper.tendNotifier(t.Context(), "") // this one is too early
		if got, troubles := log.Read().Count, d.NotifierTrouble(); got != want || (len(troubles) == 1) != (want >= 3) {
			t.Fatalf("there were %d starts, want %d; the troubles are %+v", got, want, troubles)
		}
		d.age(string(log), 5*time.Minute)
	}
	text, _ := os.ReadFile(told)
	d.has(string(text), "the notifier keeps failing")
}

// Rules: HEAL-2.5
func TestNothingRestartsAPollerThatHasEndedOnPurpose(t *testing.T) {
	d := newDesk(t)
	w := d.listening(d.served("app"))
	w.run(pushing("pay"))
	log := d.Records.PollerFiles().Log
	d.write(string(log), "starts in a row:    0\n")
	w.kill()
	if d.Sweep(t.Context(), d.inbox); !d.IsPollerNeeded() {
		t.Error("a poller that has died is not needed for the last push")
	}
	if d.must(log.End("")); d.IsPollerNeeded() {
		t.Error("a poller that has ended on purpose is needed")
	}
}

// In a deleted folder the shell would print a warning, and that would count as the notifier's error.
// Rules: HEAL-2.1
func TestTheNotifierDoesNotStartInItsStartersFolder(t *testing.T) {
	d := newDesk(t)
	program := filepath.Join(d.Home, "program")
	d.write(program, "#!/bin/sh\npwd -P >&2\n")
	d.must(os.Chmod(program, 0o700))
	d.StartNotifier(t.Context(), Launch{Program: program, NotifyCommand: func() []string { return []string{"true"} }})
	log := d.Records.NotifierFiles().Log
	for end := time.Now().Add(time.Minute); log.Read().LastWords == "" && time.Now().Before(end); {
		time.Sleep(10 * time.Millisecond) // the program is no child of this process
	}
	home, err := filepath.EvalSymlinks(d.Home)
	d.must(err)
	d.is(log.Read().LastWords, home)
}

// Rules: WAKE-4.5
func TestAPluginsSessionCountsAsWakeableWhileItsWaiterYieldsToATurn(t *testing.T) {
	w, name := withPlugin(t)
	wantWakeable := func(when string, want bool) {
		t.Helper()
		agent, err := w.Agent(name, time.Now())
		w.must(err)
		if agent.CanWake != want {
			t.Errorf("%s, CanWake is %t, want %t", when, agent.CanWake, want)
		}
	}
	wantWakeable("before the first waiter", false)

	w.isEmpty(w.woken())
	w.must(w.waiter.Close())
	wantWakeable("during the turn", true)

	w.fire("session.idle")
	wantWakeable("after the turn, without a new waiter", false)

	w.fire("chat.message")
	w.kill()
	wantWakeable("after the host was killed in a turn", false)
}
