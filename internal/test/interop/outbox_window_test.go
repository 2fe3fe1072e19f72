//go:build unix

package interop_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/tundish-go/tundish/internal/test/short"
)

// Each of these plays one window of section 8 with real processes: the receiver
// kills or stops its worker at the very moment that is meant.

// The worker dies after stage-out, before the receiver got anything.
// Rules: OUT-17.1
func TestKillBeforeReceiptLeadsToOneSend(t *testing.T) {
	onEach(t, func(t *testing.T, b binary) {
		t.Parallel()
		p := newPost(t)
		p.plan("kill")
		p.accept(b, "hello")
		p.work(b).died()
		if e := p.list(b); len(e) != 1 || e[0].Status != "delivering" || e[0].AttemptNo != 1 {
			t.Fatalf("after the kill: %+v", e)
		}
		p.work(other(b))
		p.empty(b)
		p.want("hello")
		if !p.there("verified") {
			t.Error("it was sent again without a look")
		}
	})
}

// The receiver has it, and the worker dies before its commit.
// Rules: OUT-17.2
func TestKillAfterReceiptLeadsToNoSecondSend(t *testing.T) {
	onEach(t, func(t *testing.T, b binary) {
		t.Parallel()
		p := newPost(t)
		p.plan("read store kill")
		p.accept(b, "hello")
		p.work(b).died()
		p.work(other(b))
		p.empty(b)
		p.want("hello")
	})
}

// The answer is lost, the worker lives.
// Rules: OUT-17.3
func TestLostAnswerLeadsToAVerification(t *testing.T) {
	onEach(t, func(t *testing.T, b binary) {
		t.Parallel()
		p := newPost(t)
		p.plan("read store exit:76")
		p.accept(b, "hello")
		p.work(b)
		p.empty(b)
		p.want("hello")
		if !p.there("verified") {
			t.Error("nobody looked")
		}
	})
}

// OUT-17, OUT-1: the accept is committed and its answer lost; the client's retry
// gets the same id.
// Rules: OUT-17.4
func TestAcceptRepeatedAfterALostAnswerGetsTheSameID(t *testing.T) {
	full, err := os.OpenFile("/dev/full", os.O_WRONLY, 0)
	if err != nil {
		t.Skip("no /dev/full here: ", err)
	}
	defer full.Close()
	onEach(t, func(t *testing.T, b binary) {
		p := newPost(t)
		args := []string{"outbox", "accept", "w", "s", "hello", "--id", "m1"}
		cmd := p.command(b, args...)
		cmd.Stdout = full
		if r := p.finish(cmd); r.code != 1 {
			t.Errorf("exit %d: %s", r.code, r.stderr)
		}
		entries := p.list(b)
		if len(entries) != 1 {
			t.Fatalf("%+v", entries)
		}
		if got, want := p.ok(b, args...), "duplicate "+entries[0].ID+" pending\n"; got != want {
			t.Errorf("%q, want %q", got, want)
		}
		p.work(b)
		p.empty(b)
		p.want("hello")
		if got, want := p.ok(b, args...), "duplicate "+entries[0].ID+" delivered\n"; got != want {
			t.Errorf("%q, want %q", got, want)
		}
	})
}

// The delivered hook ran and the worker died before the mark: it
// runs again with the same id.
// Rules: OUT-7.2, OUT-17.5
func TestKillAfterTheHookRepeatsItWithTheSameID(t *testing.T) {
	onEach(t, func(t *testing.T, b binary) {
		t.Parallel()
		p := newPost(t)
		id := p.accept(b, "hello")
		if r := p.finish(p.embedded(b, "HOOKED_AT=delivered", "HOOKED_DO=kill")); r.code != -1 {
			t.Fatalf("the hook did not kill: %+v", r)
		}
		if got := p.ok(b, "outbox", "list"); got != "" {
			t.Errorf("delivered entries are listed: %q", got)
		}
		hooks := func() string {
			text, err := os.ReadFile(filepath.Join(p.dir, "hooks"))
			if err != nil {
				t.Fatal(err)
			}
			return string(text)
		}
		p.until("the second run of the hook", func() bool {
			if r := p.finish(p.embedded(b)); r.code != 0 {
				t.Fatalf("%+v", r)
			}
			return hooks() != id+"\n"
		})
		p.finish(p.embedded(b))
		if got, want := hooks(), id+"\n"+id+"\n"; got != want {
			t.Errorf("hooks %q, want %q", got, want)
		}
		p.want("hello")
	})
}

// embedded prepares a program that embeds the outbox and has hooks.
func (p *post) embedded(b binary, env ...string) *exec.Cmd {
	p.t.Helper()
	cmd := p.command(binary{b.name, tool(p.t, "hooked-"+b.name)})
	cmd.Args = []string{cmd.Path, p.db, p.role("deliver"), p.role("verify")}
	cmd.Env = append(append(cmd.Env, "HOOKED_LOG="+filepath.Join(p.dir, "hooks")), env...)
	return cmd
}

// The owner is stopped past its lease after the receiver stored:
// another worker finishes, and the owner's write is refused.
// Rules: OUT-5.4, OUT-17.6
func TestWorkerStoppedPastItsLeaseCannotWrite(t *testing.T) {
	short.Skip(t)
	onEach(t, func(t *testing.T, b binary) {
		t.Parallel()
		p := newPost(t)
		p.plan("read store stop")
		p.accept(b, "hello")
		first := p.work(b)
		p.until("the send", func() bool { return len(p.stored()) == 1 })
		p.work(other(b))
		p.empty(b)
		if err := first.cmd.Process.Signal(syscall.SIGCONT); err != nil {
			t.Fatal(err)
		}
		first.stop()
		p.want("hello")
		if got := p.ok(b, "outbox", "list"); got != "" {
			t.Errorf("the late outcome brought something back: %q", got)
		}
	})
}

// The owner is stopped before its first byte and resumed after a
// takeover: it looks at its lease and sends nothing.
// Rules: OUT-4.3, OUT-17.7
func TestWorkerStoppedBeforeItsFirstByteSendsNothing(t *testing.T) {
	short.Skip(t)
	onEach(t, func(t *testing.T, b binary) {
		t.Parallel()
		p := newPost(t)
		p.accept(b, "hello")
		var stdout, stderr lines
		owner := p.embedded(b, "HOOKED_AT=staged", "HOOKED_DO=stop")
		owner.Stdout, owner.Stderr = &stdout, &stderr
		if err := owner.Start(); err != nil {
			t.Fatal(err)
		}
		p.until("the stop", func() bool { e := p.list(b); return len(e) == 1 && e[0].Status == "delivering" })
		p.work(other(b))
		p.empty(b)
		if err := owner.Process.Signal(syscall.SIGCONT); err != nil {
			t.Fatal(err)
		}
		if err := owner.Wait(); err != nil || !strings.HasPrefix(stdout.String(), "1 0") {
			t.Errorf("the owner: %v, %q, %q", err, stdout.String(), stderr.String())
		}
		p.want("hello")
	})
}

// The verdict is absent, and the receiver stores a moment later: the one
// duplicate that is documented.
// Rules: OUT-17.8
func TestPromptStoredAfterTheVerdictArrivesTwice(t *testing.T) {
	onEach(t, func(t *testing.T, b binary) {
		t.Parallel()
		p := newPost(t)
		p.plan("read later:verified exit:76")
		p.accept(b, "hello")
		p.work(b)
		p.empty(b)
		p.until("the late store", func() bool { return len(p.stored()) == 2 })
		p.want("hello", "hello")
	})
}

// The worker is killed while its program lives: nothing is sent again, and
// nothing is judged, as long as it does.
// Rules: OUT-15.5, OUT-17.9
func TestNothingIsResentWhileADeadWorkersProgramRuns(t *testing.T) {
	short.Skip(t)
	onEach(t, func(t *testing.T, b binary) {
		t.Parallel()
		p := newPost(t)
		p.plan("survive read kill wait:go store")
		p.accept(b, "hello")
		p.work(b).died()
		p.work(other(b))
		p.until("a vain look", func() bool {
			e := p.list(b)
			return len(e) == 1 && e[0].Status == "verifying" && e[0].VerifyAttempts > 1 && strings.Contains(e[0].LastError, "still runs")
		})
		p.want()
		p.put("go", "")
		p.empty(b)
		p.want("hello")
	})
}
