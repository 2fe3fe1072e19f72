package outbox

// recordContact records whether a workspace's receiver has responded. The first response since the
// Service was created, or since a failure, marks the workspace as reconnected. The worker's next
// upkeep (see startUpkeep) then restarts the verification of the workspace's entries that are in
// error with an unknown outcome.
func (s *Service) recordContact(workspace string, responded bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	switch {
	case !responded:
		delete(s.reachable, workspace)
	case !s.reachable[workspace]:
		s.reachable[workspace] = true
		s.reconnected = append(s.reconnected, workspace)
	}
}

// takeReconnected returns the reconnected workspaces, and clears the list.
func (s *Service) takeReconnected() []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	workspaces := s.reconnected
	s.reconnected = nil
	return workspaces
}

// requeueReconnected puts a workspace back on the list of reconnected ones.
func (s *Service) requeueReconnected(workspace string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.reconnected = append(s.reconnected, workspace)
}
