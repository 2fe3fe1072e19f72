package outbox

import (
	"context"
	"slices"
	"time"

	"github.com/tundish-go/tundish/domain/outbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// decideAfterFailover applies [outbox.DecideAfterFailover] to the entries of a lane that the store has parked,
// and updates them in heads.
func (s *Service) decideAfterFailover(w storage.LaneWriter, lane outbox.Lane, policy outbox.Policy, heads []Entry) error {
	if !slices.ContainsFunc(heads, outbox.AwaitsFailoverDecision) {
		return nil
	}
	for i, e := range heads {
		if !outbox.AwaitsFailoverDecision(e) {
			continue
		}
		heads[i] = outbox.DecideAfterFailover(policy, e)
		if err := w.Put(heads[i]); err != nil {
			return err
		}
	}
	s.log.Warn(failoverWarning(policy), "workspace", lane.Workspace, "session", lane.Session)
	return nil
}

func failoverWarning(policy outbox.Policy) string {
	if policy.CanPreventRepeats() {
		return outbox.ReasonFailover + "; waiting prompts will be checked before they are sent"
	}
	return outbox.ReasonFailover + "; dismiss the waiting prompts that have arrived, and then unpark the workspace"
}

// resumableAfterFailover returns the workspaces that release 0.4.0 has parked after a failover, and that
// this worker may unpark now (OUT-19.8). It logs each such workspace of its routes once.
func (w *worker) resumableAfterFailover(holds []storage.WorkspaceHold, now time.Time) (workspaces []string) {
	logged := map[string]bool{}
	for _, h := range holds {
		route, _ := w.s.findRoute(w.routes, h.Workspace)
		if h.Reason != outbox.ReasonFailover || route.Deliverer == nil {
			continue
		}
		policy := w.s.policyFor(route)
		if outbox.MayUnparkAfterFailover(policy, h.Hold, now) {
			workspaces = append(workspaces, h.Workspace)
		}
		logged[h.Workspace] = true
		if !w.loggedFailovers[h.Workspace] {
			w.s.log.Warn(failoverWarning(policy), "workspace", h.Workspace)
		}
	}
	w.loggedFailovers = logged
	return workspaces
}

// resumeAfterFailover unparks a workspace. It unparks the entries before the workspace too. If that
// fails, the workspace is still parked, so the next tick tries again.
func (s *Service) resumeAfterFailover(ctx context.Context, workspace string) {
	_, err := s.applyToWorkspace(ctx, workspace, func(e Entry) bool { return e.Status == StatusParked }, outbox.Unparked{})
	if err == nil {
		_, err = s.UnparkWorkspace(ctx, workspace)
	}
	if err != nil && ctx.Err() == nil {
		s.log.Warn("a workspace could not be unparked", "workspace", workspace, "err", err)
	}
}
