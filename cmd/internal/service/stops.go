package service

import (
	"cmp"
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/builds"
	"github.com/tundish-go/tundish/cmd/internal/domain/stops"
	"github.com/tundish-go/tundish/cmd/internal/session/turns"
	"github.com/tundish-go/tundish/internal/lib/humanize"
)

// PlainStop is the finding about an agent that has stopped after the user's work (SEE-8).
type PlainStop struct {
	Finding
	// HasReason says that an entry about its branch, or its message, stands for the stop, which is then not listed. It is still
	// notified, unless that entry has told of it, as one that IsNewReason does.
	HasReason, IsNewReason bool
	IsSetAside             bool // it is neither listed nor notified until the agent says something new
}

// ListedStops returns the findings of the stops that have an entry of their own.
func ListedStops(all []PlainStop) (findings []Finding) {
	for _, stop := range all {
		if !stop.HasReason && !stop.IsSetAside {
			findings = append(findings, stop.Finding)
		}
	}
	return findings
}

// stopsAside returns the findings of the stops that would have an entry, but are set aside.
func stopsAside(all []PlainStop) (findings []Finding) {
	for _, stop := range all {
		if !stop.HasReason && stop.IsSetAside {
			findings = append(findings, stop.Finding)
		}
	}
	return findings
}

// MarkAsUsers must be called before the user sends a text from the page or a terminal. That message then
// gives its reader work, as a typed prompt does (SEE-8.1).
func (s *Service) MarkAsUsers(text string) { s.Sessions.Turns.MarkAsUsers(text, s.options.Now()) }

// plainStops returns the stops that are the user's turn, the latest first. branches are all that are watched, and
// reader is the person whose messages are listed with the stops.
func (s *Service) plainStops(ctx context.Context, branches []builds.BranchStatus, reader string) (all []PlainStop, err error) {
	var settings NotifySettings
	if s.options.Notify != nil {
		settings = s.options.Notify()
	}
	if settings.NoPlainStops {
		return nil, nil
	}

	now := s.options.Now().Local()
	open := s.Sessions.Turns.Observe(now)
	for _, one := range open {
		stop := withBranches(&one, branches)
		if !stops.Of(one.Facts).IsUsersTurn { // the remaining facts cost more, and can only end or delay a stop
			continue
		}

		if err := s.addMail(ctx, &one, open, reader, settings.As); err != nil {
			return nil, err
		}
		state := s.Sessions.Availability(ctx, s.Inbox, one.Session, now)
		one.MayGoOn, one.IsReminding = one.MayGoOn || state.MayGoOn, state.AwaitsReminder
		one.ActiveAt = max(one.ActiveAt, time.Unix(state.RecalledAt, 0).UnixMicro())

		if judged := stops.Of(one.Facts); judged.IsUsersTurn {
			stop.Finding = stopFinding(one, judged, s.Sessions.Turns.WaitsSince(one), state.HasReminder, now)
			stop.IsDelayed = judged.IsDue && !judged.IsOverdue && stops.IsTyping(s.Sessions.LastInput(one.Session), now)
			stop.IsSetAside = slices.Contains(s.Sessions.SetAside(), stop.Work.EntryID)
			stop.HasReason, stop.IsNewReason = stop.HasReason || judged.IsMailed, stop.IsNewReason || judged.IsMailed
			all = append(all, stop)
		}
	}
	return all, nil
}

// withBranches adds the facts about a session's branches to it, and returns its stop without a finding.
func withBranches(one *turns.Observed, branches []builds.BranchStatus) (stop PlainStop) {
	givenAt, endedAt := time.UnixMicro(one.GivenAt).Unix(), time.UnixMicro(one.EndedAt).Unix()
	for _, b := range branches {
		if b.Session == nil || b.Session.Key != one.Session.Key {
			continue
		}
		_, pushedAt := b.LastPush()
		if pushedAt != 0 {
			one.ActiveAt = max(one.ActiveAt, time.Unix(b.Since, 0).UnixMicro())
		}
		one.IsUnderWay = one.IsUnderWay || b.Wait.IsUnderWay
		one.MayGoOn = one.MayGoOn || b.AwaitsVerdict

		isPushedInTask := pushedAt >= givenAt
		if b.Wait.Notifies && (isPushedInTask || b.Same(one.Session.Upstream)) {
			stop.HasReason, stop.IsNewReason = true, stop.IsNewReason || b.Wait.Since >= givenAt
			one.HasEarlyReason = one.HasEarlyReason || b.Wait.Notice.IsTooNew
		}
		wasMergedInTurn := b.Merge.At != 0 && b.Merge.At <= endedAt
		if isDealtWith := b.Pull != 0 && b.IsOver() && !wasMergedInTurn; isDealtWith && isPushedInTask {
			stop.HasReason = true
		}
	}
	return stop
}

func stopFinding(one turns.Observed, stop stops.Stop, waitsSince int64, hasReminder bool, now time.Time) Finding {
	s := one.Session
	repository := cmp.Or(s.Upstream.Repo, filepath.Base(s.Folder))
	return Finding{
		About: AboutStop, Weight: Attention, Agent: s.Name, Command: []string{"send", s.Name, "…"},
		Text: fmt.Sprintf("%s in %s has waited for you since %s", s.Name, repository, humanize.Clock(waitsSince, now)),

		Key: fmt.Sprint("stop ", s.Key, " ", one.GivenAt, " ", one.Occasion(hasReminder)), Topic: "stop", Once: true,
		IsTooNewToNotify: !stop.IsDue, ToldSince: time.UnixMicro(stop.ToldSince).Unix(),
		Work: Work{EntryID: fmt.Sprint(stopEntryPrefix, s.Key, " ", one.SaidAt)},
	}
}

// stopEntryPrefix begins the Work.EntryID of a plain stop. No branch has a space in its name.
const stopEntryPrefix = "stop "

// findOpen returns the open session that has last worked among those that read the mail of a name.
func findOpen(open []turns.Observed, name string) (_ turns.Observed, exists bool) {
	i := slices.IndexFunc(open, func(one turns.Observed) bool { return one.Session.Name == name || one.Session.Role == name })
	if i < 0 {
		return turns.Observed{}, false
	}
	return open[i], true
}
