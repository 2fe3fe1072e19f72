package outbox

import (
	"context"
	"strings"
	"time"

	"github.com/tundish-go/tundish/domain/outbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// List returns the entries of a session in the order in which they were accepted, also
// unreadable ones. If sessionID is empty, it returns those of all sessions, and if both
// are empty, of all workspaces. It computes what blocks a pending entry (OUT-9).
func (s *Service) List(ctx context.Context, workspaceID, sessionID string) ([]Entry, error) {
	entries, err := s.list(ctx, storage.EntryQuery{Workspace: workspaceID, Session: sessionID})
	firstIDs := map[outbox.Lane]string{}
	for i := range entries {
		e := &entries[i]
		head, ok := firstIDs[e.Lane()]
		if !ok {
			firstIDs[e.Lane()] = e.ID
		} else if s.routeOrDefault(e.WorkspaceID).Order == OrderStrict {
			e.BlockedBy = head
		}
	}
	return entries, err
}

// ListSome returns the first entries with a status that were accepted after the one with
// the number after, at most limit. BlockedBy is not set.
func (s *Service) ListSome(ctx context.Context, status string, after int64, limit int) ([]Entry, error) {
	return s.list(ctx, storage.EntryQuery{Status: status, AfterSeq: after, Limit: limit})
}

func (s *Service) list(ctx context.Context, query storage.EntryQuery) ([]Entry, error) {
	var entries []Entry
	var leases []storage.LaneLease
	var parked map[string]bool
	err := s.store.ViewOutbox(ctx, func(r storage.OutboxReader) (err error) {
		if entries, err = r.Entries(query); err != nil {
			return err
		}
		if parked, err = parkedWorkspaces(r); err != nil {
			return err
		}
		leases, err = r.Leases()
		return err
	})
	if err != nil {
		return nil, err
	}
	leaseOf := make(map[outbox.Lane]Lease, len(leases))
	for _, l := range leases {
		leaseOf[l.Lane] = l.Lease
	}
	now := s.now()
	for i := range entries {
		e := &entries[i]
		e.WorkspaceParked = e.Waits() && parked[e.WorkspaceID]
		if lease, ok := leaseOf[e.Lane()]; ok && e.Status == StatusPending {
			e.BlockedByInFlight, e.InFlightFor = true, max(0, now.Sub(lease.Acquired))
			e.StaleLease = lease.Expired(now)
		}
	}
	return entries, nil
}

// Status has the counts of an outbox.
type Status struct {
	Entries    map[string]int64  `json:"entries"` // by status
	OldestID   string            `json:"oldestID,omitempty"`
	OldestAt   time.Time         `json:"oldestAt,omitzero"` // when the oldest entry was accepted
	Sweeps     map[string]int64  `json:"sweeps"`            // results of all sweeps
	Leases     []ActiveLane      `json:"leases"`
	Holds      []ParkedWorkspace `json:"holds"`
	LastLoopAt time.Time         `json:"lastLoopAt,omitzero"` // when a worker last looked for work, to within ParkedSweepInterval
}

// ActiveLane is a lane on which a worker works.
type ActiveLane struct {
	WorkspaceID string        `json:"workspaceID"`
	SessionID   string        `json:"sessionID"`
	EntryID     string        `json:"entryID"`
	Owner       string        `json:"owner"`
	For         time.Duration `json:"for"`   // nanoseconds
	Stale       bool          `json:"stale"` // the lease has ended, and no worker has taken the lane yet
}

// ParkedWorkspace is a parked workspace.
type ParkedWorkspace struct {
	WorkspaceID string        `json:"workspaceID"`
	Reason      string        `json:"reason,omitempty"`
	For         time.Duration `json:"for"` // nanoseconds
}

// Status counts the entries and lists the leases and the parked workspaces.
func (s *Service) Status(ctx context.Context) (Status, error) {
	status := Status{Entries: map[string]int64{}, Sweeps: map[string]int64{}, Leases: []ActiveLane{}, Holds: []ParkedWorkspace{}}
	err := s.store.ViewOutbox(ctx, func(r storage.OutboxReader) error {
		now := s.now()
		figures, err := r.Figures()
		if err != nil {
			return err
		}
		for name, n := range figures {
			if state, ok := strings.CutPrefix(name, "entries."); ok {
				status.Entries[state] = n
			} else if outcome, ok := strings.CutPrefix(name, "sweep."); ok {
				status.Sweeps[outcome] = n
			}
		}
		if ms, ok := figures[figureLastLoop]; ok {
			status.LastLoopAt = time.UnixMilli(ms).UTC()
		}
		oldest, err := r.Entries(storage.EntryQuery{Limit: 1, HeadsOnly: true})
		if err != nil {
			return err
		}
		if len(oldest) > 0 {
			status.OldestID, status.OldestAt = oldest[0].ID, oldest[0].AcceptedAt
		}
		holds, err := r.Holds()
		if err != nil {
			return err
		}
		for _, h := range holds {
			status.Holds = append(status.Holds, ParkedWorkspace{WorkspaceID: h.Workspace, Reason: h.Reason, For: max(0, now.Sub(h.Since))})
		}
		leases, err := r.Leases()
		for _, l := range leases {
			status.Leases = append(status.Leases, ActiveLane{
				WorkspaceID: l.Lane.Workspace, SessionID: l.Lane.Session, EntryID: l.EntryID, Owner: l.Owner,
				For: max(0, now.Sub(l.Acquired)), Stale: l.Expired(now),
			})
		}
		return err
	})
	return status, err
}
