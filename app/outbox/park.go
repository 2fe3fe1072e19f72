package outbox

import (
	"context"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/outbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// ParkWorkspace pauses delivery to a workspace. It sets the status of the workspace's entries to parked, except for
// those in error. Entries that are accepted later are parked too, until UnparkWorkspace is called. It returns how many
// entries it parked.
func (s *Service) ParkWorkspace(ctx context.Context, workspaceID, reason string) (int, error) {
	if err := domain.CheckLabel("workspace", workspaceID); err != nil {
		return 0, err
	}
	if reason != "" {
		if err := domain.CheckLabel("reason", reason); err != nil {
			return 0, err
		}
	}
	now, err := s.syncedNow(ctx)
	if err != nil {
		return 0, err
	}
	if err := s.store.Hold(ctx, workspaceID, outbox.Hold{Reason: reason, Since: now}); err != nil {
		return 0, err
	}
	return s.applyToWorkspace(ctx, workspaceID, func(e Entry) bool { return e.Status != StatusParked && e.Status != StatusError }, outbox.Parked{Reason: reason})
}

// UnparkWorkspace undoes ParkWorkspace and returns how many entries it unparked. Entries that were being sent when they
// were parked are verified first.
func (s *Service) UnparkWorkspace(ctx context.Context, workspaceID string) (int, error) {
	if err := requireWorkspace(workspaceID); err != nil {
		return 0, err
	}
	if err := s.store.Release(ctx, workspaceID); err != nil {
		return 0, err
	}
	return s.applyToWorkspace(ctx, workspaceID, func(e Entry) bool { return e.Status == StatusParked }, outbox.Unparked{})
}

// CleanupWorkspace deletes all of a workspace's data and returns the number of deleted rows of all kinds. A lease that
// is in use remains until its worker finishes. A send that completes later does not restore its entry (OUT-11).
func (s *Service) CleanupWorkspace(ctx context.Context, workspaceID string) (int, error) {
	if err := requireWorkspace(workspaceID); err != nil {
		return 0, err
	}
	now, err := s.syncedNow(ctx)
	if err != nil {
		return 0, err
	}
	return s.store.Clean(ctx, workspaceID, now)
}

// requireWorkspace rejects an empty workspace, which a query would read as all workspaces. Other
// invalid names are allowed, because a damaged row may have one.
func requireWorkspace(workspaceID string) error {
	if workspaceID == "" {
		return domain.CheckLabel("workspace", workspaceID)
	}
	return nil
}

// applyToWorkspace applies an event to a workspace's entries, in one transaction for each lane. It
// skips the lanes that have no entry for which wanted returns true. It returns how many entries
// have changed.
func (s *Service) applyToWorkspace(ctx context.Context, workspace string, wanted func(Entry) bool, event outbox.Event) (int, error) {
	lanes, err := s.lanesWith(ctx, workspace, wanted)
	policy := s.policyFor(s.routeOrDefault(workspace))

	total := 0
	for _, lane := range lanes {
		changed := 0
		err := s.store.UpdateLane(ctx, lane, func(w storage.LaneWriter) error {
			changed = 0
			heads, err := w.Heads()
			if err != nil {
				return err
			}

			for _, e := range heads {
				next, _, err := policy.Next(e, event, s.now())
				if err != nil {
					continue // the event does not apply to this entry
				}
				if err := w.Put(next); err != nil {
					return err
				}
				changed++
			}
			return nil
		})
		if err != nil {
			return total, err
		}
		total += changed
	}
	return total, err
}

// lanesWith returns the lanes of a workspace that have an entry for which wanted returns true.
func (s *Service) lanesWith(ctx context.Context, workspace string, wanted func(Entry) bool) (lanes []outbox.Lane, err error) {
	seen := map[outbox.Lane]bool{}
	err = s.forEachEntry(ctx, storage.EntryQuery{Workspace: workspace}, func(e Entry) error {
		if wanted(e) && !seen[e.Lane()] {
			seen[e.Lane()] = true
			lanes = append(lanes, e.Lane())
		}
		return nil
	})
	return lanes, err
}
