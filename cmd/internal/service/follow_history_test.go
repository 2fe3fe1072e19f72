package service_test

import (
	"context"
	"errors"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tundish-go/tundish/adapters/memory"
	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/domain/history"
	"github.com/tundish-go/tundish/cmd/internal/service"
	"github.com/tundish-go/tundish/cmd/internal/test/servicetest"
	"github.com/tundish-go/tundish/ports"
)

// Rules: LOG-1.8
func TestFollowingShowsEachEventOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := servicetest.Open(t, memory.New().Open(), ports.SystemClock())
		if err := s.Sessions.Records.SetNotifierError(t.Context(), ""); err != nil { // events need the records' folder
			t.Fatal(err)
		}
		send := func(text string, then time.Duration) {
			if _, err := s.Inbox.Send(t.Context(), app.Send{From: "ann", To: "bob", Text: text}); err != nil {
				t.Error(err)
			}
			time.Sleep(then) // on the fake clock
		}
		send("beyond the limit", time.Minute)
		send("old", time.Minute)
		send("just before", 0)

		ctx, stop := context.WithCancel(t.Context())
		go func() {
			time.Sleep(5 * time.Second) // on the fake clock
			send("new", time.Hour)
			s.Sessions.RecordEvent(history.Event{At: time.Now().Add(-time.Minute), Kind: history.Closed, Agent: "bob"})
			send("later", 5*time.Second)
			stop()
		}()
		var shown []string
		err := s.FollowHistory(ctx, service.HistoryQuery{Limit: 1}, func(page service.History) error {
			for _, entry := range page.Entries {
				shown = append(shown, entry.Sentence())
			}
			return nil
		})
		want := []string{
			`wrote to bob (mail 2, still unread): "old"`, `wrote to bob (mail 3, still unread): "just before"`,
			`wrote to bob (mail 4, still unread): "new"`, "closed its session", `wrote to bob (mail 5, still unread): "later"`,
		}
		if !errors.Is(err, context.Canceled) || !slices.Equal(shown, want) {
			t.Errorf("got %q and %v, want %q", shown, err, want)
		}
	})
}
