package prompts

import "github.com/tundish-go/tundish/domain/outbox"

// wait names the earlier prompt of its session that holds a prompt back. The zero value means none.
type wait struct {
	earlierID string
	isCertain bool // otherwise it depends on an order that only the worker knows
}

// waitBehind returns what holds a waiting prompt back (OUT-22.13). Without a configured route, the order may be strict,
// unless the prompt has already overtaken the first one.
func (s *Survey) waitBehind(e outbox.Entry) wait {
	if id := s.blockerOf(e); id != "" {
		return wait{earlierID: id, isCertain: true}
	}

	lane := s.sessions[e.Lane()]
	mayBeStrict := !s.RouteOf(e.WorkspaceID).Exists && e.AttemptNo == 0
	if mayBeStrict && lane.wasTried {
		return wait{earlierID: lane.firstID}
	}
	return wait{}
}

// describe returns the predicate of a sentence about the waiting prompt. name is the whole or the short id of the
// earlier one.
func (w wait) describe(name string) string {
	if w.isCertain {
		return "waits for the earlier prompt " + name + " of its session"
	}
	return "waits for the earlier prompt " + name + " of its session, unless its worker lets it overtake"
}
