package service

import (
	"context"
	"errors"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/tundish-go/tundish/adapters/sqlite"
	"github.com/tundish-go/tundish/app/outbox"
	"github.com/tundish-go/tundish/cmd/internal/domain/prompts"
)

// Rules: OUT-7.14
func TestFailingCallbackShowsOnTheScreens(t *testing.T) {
	store, err := sqlite.Open(t.Context(), filepath.Join(t.TempDir(), "inbox.db"), sqlite.Options{})
	if err != nil {
		t.Fatal(err)
	}
	defer store.Close()
	box, err := outbox.New(outbox.Options{
		Store: store, OnDelivered: func(context.Context, outbox.Entry) error { return errors.New("the meter is down") },
	})
	if err != nil {
		t.Fatal(err)
	}
	entry, err := box.Accept(t.Context(), "chat", "s", "", "", "hello", nil)
	if err != nil {
		t.Fatal(err)
	}
	box.DeliverOnce(t.Context(), "chat", "s", func(context.Context, string, string, outbox.Entry) error { return nil })

	view := OutboxView{Store: store, Now: func() time.Time { return time.Now().Add(time.Hour) }}
	prompt, _, err := view.FindPrompt(t.Context(), entry.ID)
	if err != nil {
		t.Fatal(err)
	}
	if prompt.Diagnose().Trouble() != prompts.CallbackFailing || !strings.HasSuffix(prompt.Explain(), "the meter is down") {
		t.Errorf("the prompt has the diagnosis %+v, and the explanation %q", prompt.Diagnose(), prompt.Explain())
	}

	survey, err := view.Survey(t.Context(), "")
	if err != nil {
		t.Fatal(err)
	}
	findings := UndeliveredFindings(survey)
	if len(findings) != 1 || findings[0].Text != "OnDelivered keeps failing for 1 prompt of the outbox for chat" {
		t.Errorf("the findings are %+v", findings)
	}
}
