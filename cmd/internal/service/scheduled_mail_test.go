package service_test

import (
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/tundish-go/tundish/adapters/memory"
	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/service"
	"github.com/tundish-go/tundish/cmd/internal/session"
	"github.com/tundish-go/tundish/cmd/internal/test/servicetest"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/private"
	"github.com/tundish-go/tundish/internal/test/faults"
	"github.com/tundish-go/tundish/ports/storage"
)

// delayedMail is an inbox in which a message to ann is due in a minute. Nobody has used her name yet.
type delayedMail struct {
	*service.Service
	t     *testing.T
	isDue atomic.Bool
}

func (m *delayedMail) Elapsed() time.Duration { return 0 }

func (m *delayedMail) Now() time.Time {
	if m.isDue.Load() {
		return time.Unix(1_800_000_060, 0)
	}
	return time.Unix(1_800_000_000, 0)
}

func newDelayedMail(t *testing.T, store storage.Store) *delayedMail {
	m := &delayedMail{t: t}
	m.Service = servicetest.Open(t, store, m)
	m.send("look at the deploy", inbox.When{In: 60})
	return m
}

func (m *delayedMail) must(err error) {
	m.t.Helper()
	if err != nil {
		m.t.Fatal(err)
	}
}

func (m *delayedMail) send(text string, when inbox.When) app.Sent {
	sent, err := m.Inbox.Send(m.t.Context(), app.Send{From: "cron", To: "ann", Text: text, Release: when})
	m.must(err)
	return sent
}

// release lets the minute pass, and turns the message into an item, as another process would.
func (m *delayedMail) release() {
	m.isDue.Store(true)
	m.must(private.InboxOf(m.Inbox).ReleaseMail(m.t.Context(), "ann"))
}

// wantDelivered demands that ann gets the message when she first looks for mail.
func (m *delayedMail) wantDelivered() {
	m.t.Helper()
	m.isDue.Store(true)
	m.must(m.Inbox.OpenMailbox(m.t.Context(), "ann"))

	var mail strings.Builder
	_, err := m.Inbox.Pull(m.t.Context(), app.Pull{Subscriber: "ann", Due: true}, &mail)
	if err != nil || !strings.Contains(mail.String(), "look at the deploy") {
		m.t.Errorf("ann gets %q, with the error %v", mail.String(), err)
	}
}

// Rules: MSG-6.6
func TestUnsendKeepsAMailboxWhoseScheduledMessageArrivesMeanwhile(t *testing.T) {
	faults.EachRace(t, func(race *faults.Race) {
		m := newDelayedMail(t, race.Store(memory.New().Open()))
		mistake := m.send("never mind", inbox.When{})

		race.Start(m.release)
		_, err := m.Unsend(t.Context(), mistake.ID, "")
		m.must(err)
		race.Stop()

		m.wantDelivered()
	})
}

// Rules: MSG-6.6
func TestUnsendKeepsAMailboxThatGetsAnotherMessageMeanwhile(t *testing.T) {
	faults.EachRace(t, func(race *faults.Race) {
		m := newDelayedMail(t, race.Store(memory.New().Open()))
		mistake := m.send("never mind", inbox.When{})
		m.must(m.Inbox.Unschedule(t.Context(), 1))

		race.Start(func() { m.send("look at the deploy", inbox.When{}) })
		_, err := m.Unsend(t.Context(), mistake.ID, "")
		m.must(err)
		race.Stop()

		if race.HasActed() {
			m.wantDelivered()
		}
	})
}

// Rules: MSG-6.6
func TestUnsendKeepsAMailboxWhoseAgentStartsMeanwhile(t *testing.T) {
	faults.EachRace(t, func(race *faults.Race) {
		m := newDelayedMail(t, race.Store(memory.New().Open()))

		race.Start(func() { m.must(m.Inbox.OpenMailbox(t.Context(), "ann")) })
		m.must(m.Unschedule(t.Context(), 1))
		race.Stop()

		if sent := m.send("hello", inbox.When{}); sent.Unknown == race.HasActed() {
			t.Errorf("ann has started: %t, but she is unknown: %t", race.HasActed(), sent.Unknown)
		}
	})
}

// Rules: NOTIFY-3.1
func TestTheNotifierTellsOfAMessageThatComesWhileItEnds(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("the notification command needs a POSIX shell")
	}
	faults.EachRace(t, func(race *faults.Race) {
		m := newDelayedMail(t, race.Store(memory.New().Open()))
		m.must(m.Inbox.Unschedule(t.Context(), 1))
		told := filepath.Join(t.TempDir(), "told")
		launch := session.Launch{NotifyCommand: func() []string { return []string{"sh", "-c", `cat >>"$0"`, told} }}

		race.Start(func() {
			m.send("look at the deploy", inbox.When{In: 60})
			m.release()
		})
		m.must(m.Notify(t.Context(), "", launch, func() string { return "ann" }))

		text, _ := os.ReadFile(told) // without a notification, there is no file
		if isTold := strings.Count(string(text), "look at the deploy") == 1; isTold != race.HasActed() {
			t.Errorf("a message has come: %t, and the notifier has told %q", race.HasActed(), text)
		}
	})
}
