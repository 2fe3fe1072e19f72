package librarytest

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"testing"
	"time"

	"github.com/tundish-go/tundish"
	"github.com/tundish-go/tundish/app/outbox"
)

// Rules: LIB-7.2
func TestMarksOfEitherPackageWorkInADeliverer(t *testing.T) {
	box, err := tundish.Open(t.Context(), tundish.Options{Database: filepath.Join(t.TempDir(), "inbox.db"), NoConfig: true})
	if err != nil {
		t.Fatal(err)
	}
	defer box.Close()
	prompts, err := box.Outbox(outbox.Options{})
	if err != nil {
		t.Fatal(err)
	}

	cause := errors.New("no quota")
	for session, row := range map[string]struct {
		mark      error
		isGivenUp bool
	}{
		"tundish.RetryAfter": {mark: tundish.RetryAfter(time.Hour)},
		"outbox.RetryAfter":  {mark: outbox.RetryAfter(cause, time.Hour)},
		"tundish.Park":       {mark: tundish.Park(cause), isGivenUp: true},
		"outbox.Park":        {mark: outbox.Park(cause), isGivenUp: true},
	} {
		if _, err := prompts.Accept(t.Context(), "chat", session, "", "", "hello", nil); err != nil {
			t.Fatal(err)
		}
		prompts.DeliverOnce(t.Context(), "chat", session, func(context.Context, string, string, outbox.Entry) error {
			return fmt.Errorf("post: %w", row.mark)
		})

		entries, err := prompts.List(t.Context(), "chat", session)
		if err != nil {
			t.Fatal(err)
		}
		e := entries[0]
		isGivenUp := e.Status == outbox.StatusError && !e.Unknown
		isPostponed := e.Status == outbox.StatusPending && e.Attempts == 0 && e.NextAttemptAt.Sub(e.LastAttemptAt) >= time.Hour
		if isGivenUp != row.isGivenUp || isPostponed == row.isGivenUp || e.LastError != "post: "+row.mark.Error() {
			t.Errorf("%s: %+v", session, e)
		}
	}
}
