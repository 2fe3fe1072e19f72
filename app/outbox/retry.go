package outbox

import (
	"context"
	"errors"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/outbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// RetryOptions configures [Service.RetryWith].
type RetryOptions struct {
	// Resend sends the entry again even though the outcome of its last send is unknown, so it may arrive twice.
	Resend bool
}

// ErrFateUnknown reports that a retry was rejected because it could deliver the entry twice.
var ErrFateUnknown error = &domain.Error{
	Code: domain.Claimed, Text: "nobody knows whether the last send arrived, and there is no verifier",
	Remedy: "look at the session, then dismiss the entry or send it again",
}

// Retry resumes the delivery of an entry that is in error. All counters except the attempt number are reset (OUT-8).
// The result is valid only if the error is nil.
//
// If the entry's outcome is unknown, the worker verifies it first. The calling process does not need a verifier of its
// own. The exception is an entry whose Reason is "no verifier": if this Service has none either, the error is
// [ErrFateUnknown]. In that case, have a person inspect the session, and then either call [Service.Dismiss] or call
// [Service.RetryWith] with Resend set.
func (s *Service) Retry(ctx context.Context, workspaceID, sessionID, id string) (RetryResult, error) {
	return s.RetryWith(ctx, workspaceID, sessionID, id, RetryOptions{})
}

// RetryWith is like Retry, but accepts options.
func (s *Service) RetryWith(ctx context.Context, workspaceID, sessionID, id string, o RetryOptions) (RetryResult, error) {
	return s.retry(ctx, outbox.Lane{Workspace: workspaceID, Session: sessionID}, id, o, findEntry)
}

func (s *Service) retry(ctx context.Context, lane outbox.Lane, id string, o RetryOptions, find entryFinder) (result RetryResult, err error) {
	policy := s.policyFor(s.routeOrDefault(lane.Workspace))
	err = s.store.UpdateLane(ctx, lane, func(w storage.LaneWriter) error {
		entry, ok, busy, err := find(w, id)
		switch {
		case err != nil:
			return err
		case !ok:
			result = RetryNotFound
			return nil
		case busy:
			result = RetryBusy
			return nil
		case entry.Status == outbox.StatusUnreadable:
			result = RetryNotError
			return nil
		}

		next, _, err := policy.Next(entry, outbox.Retried{Resend: o.Resend}, s.now())
		switch {
		case errors.Is(err, outbox.NeedsConfirmation):
			return ErrFateUnknown
		case err != nil:
			result = RetryNotError
			return nil
		}

		result = RetryUpdated
		return w.Put(next)
	})

	if err == nil && result == RetryUpdated {
		s.notifyWorkers(lane)
	}
	return result, err
}

// Dismiss deletes an entry, even an unreadable one, unless it is being sent or verified. Its client
// message id still counts as used (OUT-8).
func (s *Service) Dismiss(ctx context.Context, workspaceID, sessionID, id string) (DismissResult, error) {
	return s.dismiss(ctx, outbox.Lane{Workspace: workspaceID, Session: sessionID}, id, findEntry)
}

func (s *Service) dismiss(ctx context.Context, lane outbox.Lane, id string, find entryFinder) (result DismissResult, err error) {
	err = s.store.UpdateLane(ctx, lane, func(w storage.LaneWriter) error {
		entry, ok, busy, err := find(w, id)
		switch {
		case err != nil:
			return err
		case !ok:
			result = DismissNotFound
			return nil
		case busy || entry.Sending():
			result = DismissBusy
			return nil
		}
		result = DismissRemoved
		return w.Remove(id, outbox.StatusDismissed, entry.EndTime(s.now()))
	})
	return result, err
}

// findEntry reads an entry of the lane. Ok reports whether it exists, and busy whether a worker has
// leased the lane to send or verify it.
func findEntry(w storage.LaneReader, id string) (entry Entry, ok, busy bool, err error) {
	entry, ok, err = w.Entry(id)
	if err != nil || !ok {
		return entry, ok, false, err
	}
	lease, leased, err := w.Lease()
	return entry, true, leased && lease.EntryID == id, err
}

// Holder returns the lease of a lane. The ok result is false if the lane has none.
func (s *Service) Holder(ctx context.Context, workspaceID, sessionID string) (lease Lease, ok bool, err error) {
	return s.leaseOf(ctx, outbox.Lane{Workspace: workspaceID, Session: sessionID})
}
