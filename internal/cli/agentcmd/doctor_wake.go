package agentcmd

import (
	"fmt"
	"slices"
	"time"

	"github.com/tundish-go/tundish/internal/agent"
	"github.com/tundish-go/tundish/internal/lib/humanize"
	"github.com/tundish-go/tundish/internal/session/process"
)

// sessions reports which sessions wait for mail, and how often each was woken today
// (WAKE-6). It leaves out those that have ended, and those whose fault was reported.
func (d *diagnosis) sessions() {
	found, err := d.env.Sessions().Records.Wakeables()
	if err != nil {
		d.bad("wake", err.Error(), "")
		return
	}
	now := d.env.Clock.Now()
	if now.IsZero() { // a server that could not be asked
		now = time.Now()
	}
	wakeUps := d.env.Sessions().WakeUpsToday(now.Local())
	for _, s := range found {
		times := wakeUps[s.Subscriber]
		waits := "waits for mail"
		if !s.Waits {
			if times == 0 || !process.Runs(s.Process) || slices.Contains(d.stuck, s.Subscriber) {
				continue
			}
			waits = "does not wait now, as during a turn"
		}
		d.good("wake", fmt.Sprintf("%s in %s %s; mail woke it %s today (process %d)", s.Subscriber, s.Host, waits, humanize.Count(int64(times), "time"), s.Process))
	}
}

// recordable tries what a hook needs besides the database. A sandbox may not write there (SES-18).
func (d *diagnosis) recordable() {
	if err := d.env.Sessions().Records.Writable(); err != nil && len(agent.Enclosing(d.env.Getenv)) == 0 {
		d.bad("sessions", "hooks cannot name or wake sessions: "+err.Error(), "")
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
