package main

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/tundish-go/tundish/domain/outbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// fillOutbox stores n entries of which none is due for half an hour: of ten in a lane
// six back off, two will be verified, one is in error and one parked.
func fillOutbox(ctx context.Context, path string, n int) error {
	const perLane = 10
	store, err := openPlace(ctx, path)
	if err != nil {
		return err
	}
	defer store.Close()

	now := time.Now().UTC().Truncate(time.Millisecond)
	for l := range n / perLane {
		lane := outbox.Lane{Workspace: "w", Session: fmt.Sprint("ses_", l)}
		err := store.UpdateLane(ctx, lane, func(w storage.LaneWriter) error {
			for i := range perLane {
				e := outbox.Entry{
					ID: fmt.Sprintf("ob_%036d", l*perLane+i), WorkspaceID: lane.Workspace, SessionID: lane.Session, Text: strings.Repeat("x", 200),
					AcceptedAt: now, NextAttemptAt: now.Add(30*time.Minute + time.Duration(l)*time.Millisecond),
					Status: outbox.StatusPending, Attempts: 1, AttemptNo: 1, FailedNo: 1,
				}
				switch i {
				case 6, 7:
					e.Status, e.Unknown, e.Attempts, e.FailedNo = outbox.StatusVerifying, true, 0, 0
				case 8:
					e.Status, e.LastError = outbox.StatusError, "refused"
				case 9:
					e.Status, e.ParkedFrom = outbox.StatusParked, outbox.StatusPending
				}

				if err := w.Insert(e); err != nil {
					return err
				}
			}
			return nil
		})
		if err != nil {
			return err
		}
	}
	return nil
}
