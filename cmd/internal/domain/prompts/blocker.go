package prompts

import "github.com/tundish-go/tundish/domain/outbox"

// QueuedBehind returns the id of the earlier prompt that holds a queued prompt back, or "" if there is none.
func (s *Survey) QueuedBehind(e outbox.Entry) string {
	if state, _ := s.judge(e); state != Queued {
		return ""
	}
	return s.blockerOf(e)
}
