package service

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/domain/notify"
	rules "github.com/tundish-go/tundish/cmd/internal/domain/session"
	"github.com/tundish-go/tundish/cmd/internal/session"
	"github.com/tundish-go/tundish/cmd/internal/session/notifier"
	"github.com/tundish-go/tundish/domain/inbox"
)

const (
	// notifyRefresh is the longest time between two readings of the agenda. It is read even if
	// nothing was written, because the mere passing of time adds some entries and ends the rate
	// limit.
	notifyRefresh  = 5 * time.Second
	notifyPageSize = 50
)

// Notify makes this process the notifier, which runs the user's command for each new entry of the
// agenda. It returns at once if there is a notifier already. Otherwise it runs while a session is
// open, the poller runs, a question blocks its sender, a message to the person is scheduled, or a
// notification is unfinished.
//
// starter is the key of the session whose environment this process has inherited, if any. person and
// launch.NotifyCommand are called before each reading of the agenda, so that changes to the configuration
// take effect. If there is no person, Notify uses the name by which agents know their user (NOTIFY-3).
func (s *Service) Notify(ctx context.Context, starter string, launch session.Launch, person func() string) error {
	for {
		last, err := s.notifyWhileNeeded(ctx, starter, launch, person)

		// A sender starts no notifier while this one holds the lock. So look for its message once the lock is free.
		if err != nil || last == nil || !s.hasMailSince(ctx, *last) {
			return err
		}
	}
}

// mailboxReading says how far the notifier has read a person's mailbox.
type mailboxReading struct {
	person string
	newest int64 // the id of the newest message before it read the agenda
}

// readMailbox returns the present state of a person's mailbox. One that cannot be read counts as empty.
func (s *Service) readMailbox(ctx context.Context, person string) mailboxReading {
	reading := mailboxReading{person: person}
	if mailbox, err := inbox.Mailbox(person); err == nil {
		if page, _ := s.Inbox.Browse(ctx, app.Browse{Queue: mailbox, Limit: 1}); len(page.Items) > 0 { // reading the agenda reports the error
			reading.newest = page.Items[0].ID
		}
	}
	return reading
}

// hasMailSince reports whether a person has a scheduled message, or one that came after a reading. It looks in that
// order, because a scheduled message may become an item at any moment.
func (s *Service) hasMailSince(ctx context.Context, last mailboxReading) bool {
	return s.hasScheduledMail(ctx, last.person) || s.readMailbox(ctx, last.person).newest > last.newest
}

// notifyWhileNeeded does the work of Notify for as long as it holds the notifier's lock. If it ends because nobody
// needs a notifier anymore, it returns its last reading, and otherwise nil.
func (s *Service) notifyWhileNeeded(ctx context.Context, starter string, launch session.Launch, person func() string) (last *mailboxReading, _ error) {
	n, err := s.Sessions.Notifier().Take(ctx)
	if n == nil {
		return nil, err
	}
	defer n.Close()

	keeper := s.Sessions.NewKeeper(launch, session.PartNotifier)
	var lastVersion [4]any
	var probedAt time.Time
	var blocking int // the questions that block their senders
	err = s.Wait(ctx, func(ctx context.Context, _ bool) (app.Step, error) {
		n.Beat()
		inboxVersion, err := s.Inbox.Version(ctx)
		sessionsVersion, working := s.Sessions.TurnFingerprint()
		next := app.Rest
		runningCommands := n.Running()
		if working || runningCommands > 0 { // neither a dialog nor the end of a command changes the database
			next = app.Soon
		}

		// Check the poller before reading the agenda, so that the last result it stored is
		// notified.
		pollerRuns := s.Sessions.PollerPID() != 0
		version := [4]any{inboxVersion, sessionsVersion, runningCommands, pollerRuns}
		if err == nil && version == lastVersion && time.Since(probedAt) < notifyRefresh {
			return next, nil
		}
		lastVersion, probedAt = version, time.Now()

		command := launch.NotifyCommand()
		if !n.HoldsLock() || command == nil {
			return app.Done, nil
		}

		hasInbox := s.db.isServer || !s.IsDatabaseAbsent(ctx)
		if hasInbox { // a poller would create it again
			keeper.Tend(ctx, nil)
		}
		s.Sessions.RecordFailedTurns(ctx)
		reading := s.readMailbox(ctx, cmp.Or(person(), s.Sessions.Person()))
		blocking, err = s.notifyOfAgenda(ctx, n, reading.person, command, blocking)

		// While the session that started this process is open, the inherited environment is valid.
		if s.Sessions.AnyLiving(func(open *session.Record) bool { return open.Key == starter }) {
			return next, err
		}

		pollerReturns := hasInbox && s.Sessions.IsPollerNeeded() && s.Sessions.PollerTrouble() == nil
		unfinished := pollerRuns || pollerReturns || n.Unfinished()
		if blocking == 0 && !unfinished && !s.Sessions.MayHaveOpenSession() && !s.hasScheduledMail(ctx, reading.person) {
			last = &reading
			return app.Done, nil // nobody depends on the reading, even if it has failed
		}
		n.Retire(ctx)
		return next, err
	})

	if err == nil {
		n.End()
	} else if command := launch.NotifyCommand(); command != nil && ctx.Err() == nil && n.HoldsLock() {
		s.notifyOfFailure(ctx, n, command)
	}
	return last, err
}

// notifyOfAgenda notifies of the agenda's new entries, or of a lasting failure to read it. It returns the
// number of questions that block their senders. Until a failure has lasted, that is lastBlocking, so that
// the notifier outlives a restart of the server.
func (s *Service) notifyOfAgenda(ctx context.Context, n *notifier.Notifier, person string, command []string, lastBlocking int) (blocking int, err error) {
	blocking, err = s.notifyNewEntries(ctx, n, person, command)
	lasting, isOutage := s.Sessions.LastingError(err), s.isServerOutage(err)
	if n.NoteResult(lasting, isOutage) {
		s.notifyOfFailure(ctx, n, command)
	} else if lasting != nil || isOutage {
		blocking = max(blocking, lastBlocking)
	}
	return blocking, err
}

// notifyOfFailure tells the user, once, that the notifier cannot read the agenda. The other background
// processes read the same database, so none of them could (HEAL-3.4).
func (s *Service) notifyOfFailure(ctx context.Context, n *notifier.Notifier, command []string) {
	entry := notify.Entry{
		Key: "agenda", Topic: "database", Flickers: true,
		Text: "the database cannot be read, so your agents and you may miss mail; run tundish doctor",
	}
	_ = n.NotifyInOutage(ctx, command, s.Sessions.Home, entry, s.options.Now) // doctor reports the database
}

// notifyNewEntries reads the person's agenda, and starts the command for the entries that are new.
// It returns the number of questions that block their senders.
func (s *Service) notifyNewEntries(ctx context.Context, n *notifier.Notifier, person string, command []string) (blocking int, err error) {
	s.Sessions.ReleaseOverdueReminders(ctx, s.Inbox, s.options.Now())
	agenda, err := s.agendaWithRecentMail(ctx, person)
	if err != nil {
		return 0, err
	}
	finished, err := s.finishedQueueEntries(ctx)
	if err != nil {
		return 0, err
	}
	entries := append(NotifyEntries(agenda.Findings(s.options.Now().Local())), finished...)
	return agenda.BlockingCount(), n.Notify(ctx, command, s.Sessions.Home, entries, s.options.Now)
}

// NotifyEntries converts the findings of an agenda for the notifier.
func NotifyEntries(findings []Finding) (entries []notify.Entry) {
	for _, finding := range findings {
		if finding.IsTooNewToNotify && finding.About != AboutStop {
			continue
		}
		if finding.Message.Held != 0 { // the command that waits for this answer prints it, or else it comes again as mail
			continue
		}

		entry := notify.Entry{
			Key: finding.Key, Text: finding.NotificationText(), Once: finding.Once, Flickers: finding.Flickers,
			Agent: cmp.Or(finding.Agent, finding.Message.From), Topic: finding.topic(),
			Group: finding.Wait.Notice.Group, HoldsAgent: finding.Topic == string(rules.Dialog) && !finding.IsDelayed,
			ToldSince: finding.ToldSince, IsEarly: finding.IsTooNewToNotify || finding.IsDelayed,
		}
		entry.Link = finding.Wait.Link
		if finding.Message.From != "" {
			entry.Text += fmt.Sprintf(" (tundish reply %d)", finding.Message.ID)
		}
		if !finding.Message.Blocks {
			entry.Sent = finding.Message.At
		}
		entries = append(entries, entry)
	}
	return entries
}

// topic returns a few fixed words that describe an entry of the agenda in the history.
func (f Finding) topic() string {
	switch {
	case f.Message.Blocks:
		return "question"
	case f.Message.ID != 0:
		return "message"
	}
	return cmp.Or(f.Topic, "alert")
}
