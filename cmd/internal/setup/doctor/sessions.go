package doctor

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/domain/notify"
	"github.com/tundish-go/tundish/cmd/internal/host"
	"github.com/tundish-go/tundish/cmd/internal/service"
	"github.com/tundish-go/tundish/cmd/internal/session/notifier"
	"github.com/tundish-go/tundish/cmd/internal/session/process"
	"github.com/tundish-go/tundish/cmd/internal/setup"
	"github.com/tundish-go/tundish/cmd/internal/setup/settings"
	"github.com/tundish-go/tundish/internal/lib/humanize"
)

// checkSessions reports which sessions wait for mail, and how often each was woken today (WAKE-6).
// A session is left out if it was already reported as one that mail cannot wake. One that is not waiting
// is also left out if it was not woken today, or has ended.
func (d *diagnosis) checkSessions() {
	found, err := d.deps.Database.Sessions().Waiters()
	if err != nil {
		d.bad("wake", err.Error(), "")
		return
	}

	now := d.deps.Now()
	if now.IsZero() { // a server that could not be asked
		now = time.Now()
	}
	wakeUps := d.deps.Database.Sessions().WakeUpsToday(now.Local())

	for _, s := range found {
		times := wakeUps[s.Subscriber]
		waits := "waits for mail"
		if slices.Contains(d.stuck, s.Subscriber) {
			continue
		}
		if !s.Waits {
			if times == 0 || !process.Runs(s.Process) {
				continue
			}
			waits = "does not wait now, as during a turn"
		}
		d.good("wake", fmt.Sprintf("%s in %s %s; mail woke it %s today (process %d)", s.Subscriber, s.Host, waits, humanize.Count(int64(times), "time"), s.Process))
	}
}

// checkTranscripts reports the open sessions whose transcripts have an unknown format (RCPT-6.3).
func (d *diagnosis) checkTranscripts() {
	for _, s := range d.deps.Database.Sessions().Living() {
		agentHost, _ := host.Find(s.Host)
		if agentHost.HasUnknownFormat(s.Transcript, s.GreetingAt) {
			text := fmt.Sprintf("%s writes the transcript of %s in an unknown format, so after an interrupted turn the agent gets only the ids of that turn's mail", agentHost.Title, s.Name)
			d.add("sessions", settings.Note, text, "look for a newer release of tundish")
		}
	}
}

// checkRecordsWritable checks that hooks can write the records of sessions. A failure in an agent's shell
// does not count, because a sandbox is meant to forbid that (SES-18).
func (d *diagnosis) checkRecordsWritable() {
	if err := d.deps.Database.Sessions().CheckWritable(); err != nil && len(host.Enclosing(d.deps.Getenv)) == 0 {
		d.bad("sessions", "hooks cannot name or wake sessions: "+err.Error(), "")
	}
}

// checkPoller reports that tundish watch runs, unless checkMail has found a problem with it (WATCH-1).
func (d *diagnosis) checkPoller() {
	if poller := d.deps.Database.Sessions().PollerPID(); poller != 0 && d.bindingsRead {
		d.goodIfNoneSince(0, service.AboutPoller, fmt.Sprintf("tundish watch runs for your sessions (process %d)", poller))
	}
}

// checkNotifications checks the notify settings, and runs the notification command with a test
// message (NOTIFY-5).
func (d *diagnosis) checkNotifications(ctx context.Context) {
	const about, guide = "notify", `see "Get notified" in tundish docs web`
	given, _, configErr := d.deps.Database.Configuration()
	wanted, err := d.deps.Database.NotifySettings()
	sessions := d.deps.Database.Sessions()

	switch variable := notify.UnexpandedVariable(wanted.Command); {
	case configErr != nil: // checkInbox has reported it
	case err != nil:
		d.bad(about, err.Error(), "")
	case given.Notify.Command != nil && !slices.Equal(given.Notify.Command, wanted.Command):
		d.bad(about, "notify.command does not count in the file of --config, which a sandbox might write", "move it to ~/.config/tundish/config.yml")
	case wanted.Command == nil:
	case variable != "":
		d.bad(about, "notify.command has "+variable+" in an argument, but no shell replaces it, so the program gets the variable's name",
			`write [sh, -c, 'PROGRAM "`+variable+`"']; the text is also on standard input`)
	case len(host.Enclosing(d.deps.Getenv)) > 0:
		d.add(about, settings.Unknown, "the notification command is not tried in an agent's shell", "run tundish doctor in a terminal")
	default:
		if err := notifier.Run(ctx, sessions.Lookup, wanted.Command, sessions.Home, "tundish: this is a test by tundish doctor", ""); err != nil {
			d.bad(about, err.Error(), guide)
			return
		}
		d.good(about, wanted.Command[0]+" has sent a test; it will tell "+cmp.Or(wanted.As, sessions.Person())+" who is stuck")

		if notify.UsesScriptEditor(wanted.Command) {
			d.add(about, settings.Note, "macOS hides the notifications of osascript without an error, until Script Editor may send them", "if you saw no test, "+setup.AllowScriptEditor)
		}
		if why := sessions.Notifier().LastError(); why != "" {
			d.add(about, settings.Note, "the notifier's last attempt has failed: "+why, "it is tried again, with the variables of an open session")
		}
		if len(sessions.Living()) > 0 && !sessions.AreAllHooksRemoved() && !sessions.Notifier().Runs() {
			d.add(about, settings.Note, "notifications begin with the next prompt in any session", "")
		}
	}
}
