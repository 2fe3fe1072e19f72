package outbox

import "github.com/tundish-go/tundish/internal/domain/outage"

// recordContact lets record note a contact with a workspace's receiver. The worker's next upkeep (see startUpkeep)
// carries out the recovery that results.
func (s *Service) recordContact(workspace string, record func(*outage.Receiver) outage.Recovery) {
	s.mu.Lock()
	if s.receivers[workspace] == nil {
		s.receivers[workspace] = outage.NewReceiver()
	}
	recovery := record(s.receivers[workspace])
	s.mu.Unlock()

	if !recovery.IsEmpty() {
		s.queueRecovery(workspace, recovery)
	}
}

// causeFor returns what a recovery means for one entry (OUT-14.11).
func (s *Service) causeFor(e Entry, recovery outage.Recovery) outage.Recovery {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.receivers[e.WorkspaceID].CauseFor(e.ID, recovery)
}

// skippedRepeats returns by how many tries a recovery shortens an entry's new round (OUT-14.9). A verifier gets all of
// them, because it sends nothing.
func (s *Service) skippedRepeats(route Route, e Entry, cause outage.Recovery) int {
	if !s.policyFor(route).Idempotent {
		return 0
	}

	s.mu.Lock()
	defer s.mu.Unlock()
	return s.receivers[e.WorkspaceID].SkippedRepeats(e.ID, cause, s.config.MaxVerifyAttempts)
}

// recordRestart notes that a recovery has restarted the verification of an entry.
func (s *Service) recordRestart(e Entry, cause outage.Recovery) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.receivers[e.WorkspaceID].Restarted(e.ID, cause)
}

// recordStaleCheck notes that a stale entry was checked. If that has failed, it earns the entry no further check.
func (s *Service) recordStaleCheck(e Entry) { s.recordRestart(e, outage.Recovery{}) }

// queueRecovery leaves a recovery to the next upkeep.
func (s *Service) queueRecovery(workspace string, recovery outage.Recovery) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.recoveries == nil {
		s.recoveries = map[string]outage.Recovery{}
	}
	s.recoveries[workspace] = s.recoveries[workspace].Plus(recovery)
}

// takeRecoveries removes the queued recoveries, and returns them by workspace.
func (s *Service) takeRecoveries() map[string]outage.Recovery {
	s.mu.Lock()
	defer s.mu.Unlock()
	recoveries := s.recoveries
	s.recoveries = nil
	return recoveries
}
