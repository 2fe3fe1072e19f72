package session

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/session/reconcile"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/lib/filelock"
)

// disguise replaces text in a file, and keeps its size and time. Only a process that reads the
// file again can notice that.
func (d desk) disguise(path, old, replacement string) {
	d.Helper()
	info, err := os.Stat(path)
	d.must(err)
	text, err := os.ReadFile(path)
	d.must(err)
	d.has(string(text), old)
	d.write(path, strings.Replace(string(text), old, replacement, 1))
	d.must(os.Chtimes(path, info.ModTime(), info.ModTime()))
}

// age sets the time of a file back.
func (d desk) age(path string, by time.Duration) {
	d.Helper()
	d.must(os.Chtimes(path, time.Time{}, time.Now().Add(-by)))
}

func (w *window) record() *Record {
	return w.Records.ByKey(w.Records.ByConversation(w.hook.Host.Name, w.hook.Input.Conversation).Key)
}

// Rules: WAKE-2.7
func TestAnUnchangedTranscriptIsNotReadAgain(t *testing.T) {
	d := newDesk(t)
	w := d.transcribed("claude-code")
	w.limit(d.clock.Now().Add(time.Hour))
	d.age(w.hook.Input.Transcript, time.Hour)
	d.is(d.reasons(), "app.claude: usage limit")
	d.disguise(w.hook.Input.Transcript, "rate_limit", "overloaded")
	d.is(d.reasons(), "app.claude: usage limit")
	d.age(w.hook.Input.Transcript, time.Minute)
	d.is(d.reasons(), "app.claude: API error")
}

// Rules: WAKE-2.7
func TestAnUnchangedRecordIsReadAgainOnlyUnderTheLock(t *testing.T) {
	d := newDesk(t)
	key := d.claude(d.clone("app", "me/app", "main"), "app.claude ").record().Key
	path := filepath.Join(d.Records.Folder(), filepath.Join("open", key))
	d.age(path, time.Minute)
	d.is(d.Records.ByKey(key).Name, "app.claude")
	d.disguise(path, `name "app.claude"`, `name "new.claude"`)
	d.is(d.Records.ByKey(key).Name, "app.claude")
	d.must(d.Records.WithLock(t.Context(), func(context.Context) error {
		d.is(d.Records.ByKey(key).Name, "new.claude")
		return nil
	}))
}

// Rules: WAKE-2.8
func TestAWaiterObservesOnlyThoseWhoShareItsMail(t *testing.T) {
	d := newDesk(t)
	folder := d.clone("app", "me/app", "main")
	first, second := d.claude(folder, "app.claude "), d.claude(folder, "app.claude-2 ")
	d.claude(d.clone("blog", "me/blog", "main"), "blog.claude ")
	first.fire("Stop")
	second.fire("Stop")
	observed := func() string {
		d.isEmpty(first.woken())
		var names []string
		for _, s := range first.waiter.sharers.Open {
			names = append(names, s.Name)
		}
		return strings.Join(names, " ")
	}
	d.is(observed(), "")
	d.fail("main")
	d.is(observed(), "app.claude-2 app.claude")
	d.has(second.woken(), "failed on main")
	d.is(observed(), "")
}

// Rules: WAKE-2.8
func TestNewsOfAnotherBranchNeedsNoLockAndIsSavedByAHook(t *testing.T) {
	d := newDesk(t)
	w := d.listening(d.served("app"))
	w.run(pushing("pay") + " && git switch main")
	d.isEmpty(w.woken())
	d.news("other", "other has failed", true)
	lock, err := os.Open(filepath.Join(d.Records.Folder(), "lock"))
	if d.must(err); !filelock.Try(lock) {
		t.Fatal("the records are locked")
	}
	d.isEmpty(w.woken())
	d.must(lock.Close())
	if seen := w.record().Pushes.Seen[inbox.WatchQueue]; seen != 0 {
		t.Errorf("the waiter has saved that it saw the item %d", seen)
	}
	w.fire("Stop")
	if seen := w.record().Pushes.Seen[inbox.WatchQueue]; seen == 0 {
		t.Error("the hook has not saved what it saw")
	}
	d.news("pay", "pay has failed", true)
	d.has(w.woken(), "pay has failed")
}

// Rules: SES-9.10
func TestAFollowerBindsItsBranchAfterUnsavedProgress(t *testing.T) {
	d := newDesk(t)
	w := d.listening(d.served("app"))
	w.run(pushing("pay") + " && git switch main")
	var follower reconcile.Follower
	unreadAfter := func(branch string) bool {
		d.news(branch, "it has failed", true)
		d.must(follower.Follow(t.Context(), d.Reconciler, d.inbox, w.record()))
		return w.record().HasPushNews
	}
	if unreadAfter("other") || unreadAfter("third") || !unreadAfter("pay") {
		t.Errorf("the pushes are %+v", w.record().Pushes)
	}
}

// Reconciling would close the session whose host was killed.
// Rules: WAKE-2.8
func TestAChangeOfGitsSettingsReconcilesOnlyIfTheBranchChanges(t *testing.T) {
	d := newDesk(t)
	folder := d.clone("app", "me/app", "main")
	w := d.claude(folder, "app.claude ")
	d.claude(d.clone("blog", "me/blog", "main"), "blog.claude ").kill()
	d.git(folder, "config branch.other.remote origin")
	d.isEmpty(w.woken())
	if open := len(d.Records.Sessions()); open != 2 || reconcile.MayHaveMoved(w.record()) {
		t.Errorf("%d sessions are open, and the record is %+v", open, w.record())
	}
	d.git(folder, "switch -c pay")
	d.fail("pay")
	d.has(w.woken(), "failed on pay")
}

// Rules: NOTIFY-3.2, SEE-8.10
func TestTurnsTellsWhetherASessionIsInATurn(t *testing.T) {
	d := newDesk(t)
	w := d.claude(d.clone("app", "me/app", "main"), "app.claude ")
	lastInput := time.Now()
	d.LastInput = func(*Record) time.Time { return lastInput }
	last := ""
	for _, step := range []struct {
		name    string
		do      func()
		working bool
	}{
		{"the start", func() {}, false},
		{"a prompt", func() { w.fire("UserPromptSubmit"); w.status(`{"status":"busy"}`) }, true},
		{"a dialog", func() { w.status(`{"status":"waiting","waitingFor":"permission prompt"}`) }, true},
		{"a pause in typing", func() { lastInput = time.Now().Add(-time.Minute) }, true},
		{"its answer", func() { w.status(`{"status":"busy"}`) }, true},
		{"Esc", func() { w.status(`{"status":"idle"}`) }, false},
		{"a whole turn", func() { w.fire("UserPromptSubmit"); w.fire("Stop") }, false},
	} {
		step.do()
		fingerprint, working := d.TurnFingerprint()
		if again, _ := d.TurnFingerprint(); fingerprint == last || again != fingerprint || working != step.working {
			t.Errorf("after %s: %q became %q and %q; working is %t", step.name, last, fingerprint, again, working)
		}
		last = fingerprint
	}
}

// Rules: SEE-3.5, SEE-3.6
func TestOnlyADialogThatStaysNotifies(t *testing.T) {
	d := newDesk(t)
	w := d.transcribed("claude-code")
	w.fire("UserPromptSubmit")
	w.status(`{"status":"waiting","waitingFor":"permission prompt"}`)
	w.write(w.hook.Input.Transcript, `{"message":{"content":[{"type":"tool_use","id":"a","name":"Bash","input":{"command":"curl -u SECRET"}}]}}`)
	if stopped := fmt.Sprint(d.Stopped(time.Now())); !strings.Contains(stopped, "permission prompt for Bash: curl") || strings.Contains(stopped, "SECRET") {
		t.Errorf("the notifier gets %s", stopped)
	}
	shown := d.traces.DialogSince(w.record(), d.traces.Activity(w.record()).Dialog)
	for after, wantQuiet := range map[time.Duration]bool{0: true, 4 * time.Second: true, 5 * time.Second: false} {
		if stopped := d.Stopped(shown.Add(after)); len(stopped) != 1 || stopped[0].Quiet != wantQuiet {
			t.Errorf("after %v, the stopped sessions are %+v", after, stopped)
		}
	}
}

// Rules: SEE-3.1
func TestStoppedHasTheDialogsAndLimitsOfLivingSessions(t *testing.T) {
	d := newDesk(t)
	w := d.transcribed("claude-code")
	expect := func(want string) {
		t.Helper()
		var reasons []string
		for _, held := range d.Stopped(d.clock.Now()) {
			reasons = append(reasons, held.Name+": "+string(held.Reason))
		}
		d.is(strings.Join(reasons, ", "), want)
		if want != "" {
			d.is(d.reasons(), want)
		}
	}
	w.fire("UserPromptSubmit")
	w.status(`{"status":"busy"}`)
	expect("")
	w.status(`{"status":"waiting","waitingFor":"permission prompt"}`)
	expect("app.claude: dialog")
	w.status(`{"status":"idle"}`)
	w.limit(d.clock.Now().Add(time.Hour))
	expect("app.claude: usage limit")
	w.kill()
	expect("")
}
