package screen

import (
	"time"

	"github.com/tundish-go/tundish/internal/agent"
	"github.com/tundish-go/tundish/internal/domain/session"
)

// Activity reports whether a session is in a turn, and what its host asks the user. Hooks
// alone cannot tell, because none runs when the user interrupts a turn or answers a dialog.
func Activity(s *session.Session) (busy bool, dialog string) {
	host, _ := agent.Find(s.Host)
	if asks := host.Sessions.StillAsks; asks != nil && s.Asked > s.Worked && asks(s.Trace, time.UnixMicro(s.Asked)) {
		return true, "permission prompt"
	}
	ended := !s.Working && s.Key != "" && s.Worked >= s.Shown // a new conversation may begin with a turn
	if ended || host.Sessions.Activity == nil {
		return s.Working, ""
	}
	return host.Sessions.Activity(s.Trace, time.Now())
}
