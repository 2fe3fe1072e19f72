package librarytest

import (
	"bufio"
	"context"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/tundish-go/tundish"
	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/app/outbox"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/ports"
	"github.com/tundish-go/tundish/ports/storage"
)

// openWith opens an inbox whose configuration has these settings under outbox:.
func openWith(t *testing.T, database, settings string) *tundish.Inbox {
	path := filepath.Join(t.TempDir(), "config.yml")
	check(os.WriteFile(path, []byte("format: 1\noutbox: "+settings+"\n"), 0o600))
	box := must(tundish.Open(t.Context(), tundish.Options{Config: path, Database: database}))
	t.Cleanup(func() { check(box.Close()) })
	return box
}

// Rules: LIB-6.1
func TestOutboxOfTheGuideDeliversItsPrompt(t *testing.T) {
	eachEdition(t, func(t *testing.T, docs edition) {
		program := buildGuide(t, docs, "\ttriage := ", "\treturn prompt(ctx, box)\n\ttriage := ")
		onBoth(t, func(t *testing.T, database string) {
			cmd := exec.CommandContext(t.Context(), program, configure(t, "other.db"))
			cmd.Env = append(os.Environ(), "INBOX="+database)
			log := bufio.NewScanner(must(cmd.StderrPipe()))
			check(cmd.Start())
			for !strings.HasSuffix(log.Text(), "to ses_1: run the tests again") {
				if !log.Scan() {
					t.Fatalf("the program ended without sending its prompt: %v", cmd.Wait())
				}
			}
			check(cmd.Process.Signal(syscall.SIGTERM))
			equal(t, "its exit", cmd.Wait(), nil)
			_, err := must(open(t, database).Outbox(outbox.Options{})).Accept(t.Context(), "web", "ses_1", "", "chat-17", "again", nil)
			if !strings.Contains(err.Error(), "delivered") {
				t.Errorf("the same id again: %v", err)
			}
		})
	})
}

// Rules: LIB-6.1
func TestOutboxFollowsTheConfigurationUnlessOptionsOverrideIt(t *testing.T) {
	onBoth(t, func(t *testing.T, database string) {
		box := openWith(t, database, "{cap: 1, routes: [{deliver: 'inbox:prompts'}]}")
		var own []string
		prompts := must(box.Outbox(outbox.Options{
			Config: outbox.Config{Workers: 1},
			Routes: []outbox.Route{{Workspace: "own", Deliverer: outbox.Deliverer(func(_ context.Context, _, _ string, e outbox.Entry) error {
				own = append(own, e.Text)
				return nil
			})}},
		}))
		must(prompts.Accept(t.Context(), "own", "s", "", "", "to the code", nil))
		must(prompts.Accept(t.Context(), "web", "s", "", "", "to the queue", nil))
		if _, err := prompts.Accept(t.Context(), "web", "s", "", "", "one too many", nil); !errors.Is(err, outbox.ErrCapped) {
			t.Errorf("above the configuration's cap: %v", err)
		}
		equal(t, "delivered", must(prompts.RunOnce(t.Context(), nil)).Delivered, 2)
		equal(t, "the route of the options", own, []string{"to the code"})
		if got := payloads(t, box, app.List{Queue: "prompts"}); len(got) != 1 || !strings.Contains(got[0], "to the queue") {
			t.Errorf("the queue has %q", got)
		}
		roomy := must(box.Outbox(outbox.Options{Config: outbox.Config{Cap: 2}}))
		for range 2 {
			must(roomy.Accept(t.Context(), "web", "s", "", "", "within the cap of the options", nil))
		}
	})
}

// Rules: LIB-6.1
func TestOutboxNamesAnInvalidSetting(t *testing.T) {
	t.Setenv("TUNDISH_DELIVER_TOKEN", "")
	for _, test := range []struct {
		settings string
		options  outbox.Options
		names    string
	}{
		{"{lease_ttl: 1s}", outbox.Options{}, "outbox.lease_ttl"},
		{"{routes: [{deliver: 'smtp:ann'}]}", outbox.Options{}, "outbox.routes[0].deliver"},
		{"{routes: [{deliver: 'exec:tee log | agent'}]}", outbox.Options{}, "write the command into a script"},
		{"{routes: [{deliver: 'http://127.0.0.1:1'}]}", outbox.Options{}, "TUNDISH_DELIVER_TOKEN"},
		{"{}", outbox.Options{Store: struct{ storage.Outbox }{}}, "Options.Store"},
	} {
		_, err := openWith(t, filepath.Join(t.TempDir(), "t.db"), test.settings).Outbox(test.options)
		if domain.CodeOf(err) != domain.Invalid || !strings.Contains(err.Error(), test.names) {
			t.Errorf("%s: %v", test.settings, err)
		}
	}
}

// shiftedClock is the system's clock, moved ahead.
type shiftedClock struct {
	ports.Clock
	ahead time.Duration
}

func (c *shiftedClock) Now() time.Time { return c.Clock.Now().Add(c.ahead) }

// Rules: OUT-14.8, OUT-14.9
func TestGivenUpPromptsAreCheckedAtTheTimeThatTheyShare(t *testing.T) {
	onBoth(t, func(t *testing.T, database string) {
		clock, verdict := &shiftedClock{Clock: ports.SystemClock()}, outbox.VerdictInconclusive
		prompts := must(openWith(t, database, "{max_verify_attempts: 1}").Outbox(outbox.Options{Clock: clock}))
		prompts.SetVerifier(func(context.Context, string, string, outbox.Entry) outbox.Verdict { return verdict })
		runAfter := func(pause time.Duration) outbox.Round {
			clock.ahead += pause
			return must(prompts.RunOnce(t.Context(), func(context.Context, string, string, outbox.Entry) error {
				return outbox.Ambiguous(errors.New("cut"))
			}))
		}

		for _, text := range []string{"first", "second"} {
			must(prompts.Accept(t.Context(), "web", "s", "", "", text, nil))
			runAfter(0)
			runAfter(5 * time.Second)
		}
		givenUp := must(prompts.List(t.Context(), "web", "s"))
		equal(t, "the second's check", givenUp[1].NextAttemptAt.UnixMilli(), givenUp[0].NextAttemptAt.UnixMilli())
		equal(t, "before that time", runAfter(0), outbox.Round{})

		verdict = outbox.VerdictDelivered
		equal(t, "the first check", runAfter(7*time.Minute), outbox.Round{Verified: 1, Delivered: 1})
		equal(t, "the second check", runAfter(0), outbox.Round{Verified: 1, Delivered: 1})
	})
}
