package agentcmd

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/agent"
	"github.com/tundish-go/tundish/internal/lib/humanize"
	"github.com/tundish-go/tundish/internal/session"
)

// sessions reports which sessions wait for mail, and how often each was woken today
// (WAKE-6). It leaves out those that have ended.
func (d *diagnosis) sessions() {
	found, err := d.env.Sessions().Wakeables()
	if err != nil {
		d.bad("wake", err.Error(), "")
		return
	}
	now := d.env.Clock.Now()
	if now.IsZero() { // a server that could not be asked
		now = time.Now()
	}
	for _, s := range found {
		times := s.Today(now)
		waits := "waits for mail"
		if !s.Waits {
			if times == 0 || !session.Runs(s.Process) {
				continue
			}
			waits = "does not wait now, as during a turn"
		}
		what := fmt.Sprintf("%s in %s %s; mail woke it %s today (process %d)", s.Subscriber, s.Host, waits, humanize.Count(int64(times), "time"), s.Process)
		next := time.UnixMilli(inbox.NextWake(s.Woken, now.UnixMilli(), true, 0))
		if next.Sub(now) > inbox.WakePause*time.Millisecond {
			d.add("wake", agent.Note, what+fmt.Sprintf(", %d times in an hour", inbox.MaxWakes),
				"mail waits for the next prompt, or until "+next.Format(time.TimeOnly))
			continue
		}
		d.good("wake", what)
	}
}

// dialogs reports the sessions that wait for their user, as far as their hosts tell (SES-3).
func (d *diagnosis) dialogs() {
	agents, _ := d.env.Sessions().Agents(time.Now()) // sessions has reported the error
	for _, name := range slices.Sorted(maps.Keys(agents)) {
		for _, s := range agents[name].Sessions {
			if s.Dialog != "" {
				d.bad("sessions", fmt.Sprintf("%s waits at a dialog (%s), and reads no mail", name, s.Dialog), "answer it in "+s.Host+", in "+s.Folder)
			}
		}
	}
}

// poller reports whether tundish watch runs for the sessions that need it (WATCH-1).
func (d *diagnosis) poller() {
	sessions := d.env.Sessions()
	switch why := sessions.PollerError(); {
	case len(sessions.Upstreams()) == 0:
	case sessions.Poller() != 0:
		d.good("watch", fmt.Sprintf("tundish watch runs for the open sessions (process %d)", sessions.Poller()))
	case why != "":
		d.bad("watch", "tundish watch has stopped: "+why, "")
	default:
		d.add("watch", agent.Note, "tundish watch does not run now", "the next hook starts it")
	}
}
