package prompts

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/tundish-go/tundish/domain/outbox"
)

// Facts describes an outbox at one moment, apart from its prompts.
type Facts struct {
	Now      time.Time
	WorkerAt time.Time // when a worker was last seen that has not exited since; zero if there is none
	ExitedAt time.Time // when a worker last exited cleanly; zero if never
	Leases   map[outbox.Lane]outbox.Lease
	Holds    map[string]outbox.Hold // by workspace

	DeliveredAt map[string]time.Time // the last delivery of each workspace, if it is known
	FailedHooks []outbox.FailedHook  // the oldest first, and at most outbox.MaxFailedHooks

	// These come from the reader's configuration. A worker may have other settings.
	Config    outbox.Config // complete
	HasRoutes bool
	RouteOf   func(workspace string) Route
}

// Route is what the configuration says about a workspace.
type Route struct{ Exists, IsStrict bool }

// Survey sums up the prompts of an outbox. Its size depends on the number of sessions, and not on that
// of prompts. After the last call of Add, it is safe for concurrent use.
type Survey struct {
	Facts
	Total        int64 // the prompts that were added
	BusySessions int64 // the sessions whose first prompt waits for a turn to end

	served     map[string]bool // the workspaces in which a worker is busy
	inDoubt    map[string]bool // has each workspace with prompts; true if one is parked in doubt
	sessions   map[outbox.Lane]session
	groups     map[groupKey]*Group
	lastErrors []int64 // the Seq of the last prompts in error, ascending
	exceedsCap bool    // a session has more prompts than Config.Cap
}

type session struct {
	prompts        int
	firstID        string
	isFirstOverdue bool
	wasTried       bool     // a worker has sent its first prompt
	awaitsTurn     bool     // its first prompt waits for a turn to end
	givenUp        *givenUp // nil unless the worker has given up on its first prompt
	holder         *holder  // nil unless an outage holds back the session
}

type groupKey struct {
	workspace string
	state     State
}

// Group is the prompts of a workspace that have the same trouble.
type Group struct {
	Diagnosis              // of Example
	Example   outbox.Entry // one of the most urgent (see addToGroup); only its lane is set if the group is not about one prompt
	Count     int64        // prompts; for SessionFull, sessions
	Behind    int64        // the further prompts that wait behind these, if the worker has given up on these
	HeldBack  HeldBack     // the further prompts that wait behind these, because their receiver was unavailable
	OldestAt  time.Time    // when the first of the prompts was accepted
	DueSince  time.Time    // of Example

	oldestSeq int64 // of the first of the most urgent prompts
	newestSeq int64 // of the last prompt
}

// NewSurvey returns a survey that has seen no prompts.
func NewSurvey(facts Facts) *Survey {
	empty := Survey{inDoubt: map[string]bool{}, sessions: map[outbox.Lane]session{}, groups: map[groupKey]*Group{}}
	return empty.With(facts)
}

// With returns a survey of the same prompts with newer facts, to diagnose a prompt that was read with those.
func (s *Survey) With(facts Facts) *Survey {
	next := *s
	next.Facts, next.served = facts, map[string]bool{}
	for lane, lease := range facts.Leases {
		if !lease.Expired(facts.Now) {
			next.served[lane.Workspace] = true
		}
		if renewed := lease.Until.Add(-lease.Length); renewed.After(next.WorkerAt) && !renewed.After(facts.Now) {
			next.WorkerAt = renewed
		}
	}
	return &next
}

// WorkerRuns reports whether a worker is busy, or has missed at most one heartbeat.
func (s *Survey) WorkerRuns() bool {
	const leastSilence = time.Minute // leaves time for a restart
	silence := max(leastSilence, 2*(s.Config.ParkedSweepInterval+s.Config.Tick))
	return len(s.served) > 0 || s.Now.Sub(s.WorkerAt) < silence
}

// HasSeenWorker reports whether a worker is known to have run on this outbox.
func (s *Survey) HasSeenWorker() bool {
	return !s.WorkerAt.IsZero() || !s.ExitedAt.IsZero() || len(s.DeliveredAt) > 0
}

// IsWorkerOnTime reports whether a worker is busy, or has missed no heartbeat. One that was just killed still counts.
func (s *Survey) IsWorkerOnTime() bool {
	return len(s.served) > 0 || s.Now.Sub(s.WorkerAt) <= s.Config.ParkedSweepInterval+s.Config.Tick
}

// IsReusable reports whether a screen that refreshes itself should show the survey again, rather than read
// all prompts again. A large survey is reused for a millisecond per prompt, up to two minutes (OUT-22.11).
func (s *Survey) IsReusable(now time.Time) bool {
	const leastPrompts, agePerPrompt, maxAge = 1000, time.Millisecond, 2 * time.Minute
	age := now.Sub(s.Now)
	return s.Total >= leastPrompts && age >= 0 && age < min(maxAge, time.Duration(s.Total)*agePerPrompt)
}

// Add counts a prompt. Prompts must be added in the order of their acceptance.
func (s *Survey) Add(e outbox.Entry) {
	lane, isKnown := s.sessions[e.Lane()]
	if !isKnown {
		lane = session{firstID: e.ID, isFirstOverdue: s.isOverdue(e), wasTried: e.AttemptNo > 0, awaitsTurn: s.awaitsTurn(e)}
		if lane.awaitsTurn {
			s.BusySessions++
		}
	}
	lane.prompts++
	s.sessions[e.Lane()] = lane
	s.Total++
	s.exceedsCap = s.exceedsCap || lane.prompts > s.Config.Cap
	s.inDoubt[e.WorkspaceID] = s.inDoubt[e.WorkspaceID] || s.isParkedInDoubt(e)

	if e.Status == outbox.StatusError {
		s.lastErrors = append(s.lastErrors[max(0, len(s.lastErrors)-MaxNewestErrors):], e.Seq)
	}
	state, urgency := s.judge(e)
	if urgency != Fine {
		s.addToGroup(e, state, urgency)
	}
	switch {
	case !isKnown && state.IsGivenUp():
		lane.givenUp = &givenUp{state, s.causeOf(e, state), e.Reason}
		s.sessions[e.Lane()] = lane
	case lane.givenUp != nil && state.canWaitBehind() && s.waitBehind(e).givenUp != nil:
		s.groups[groupKey{e.WorkspaceID, lane.givenUp.state}].Behind++
	}
	s.noteOutage(e, state)
	if lane.prompts == s.Config.Cap {
		s.addToGroup(outbox.Entry{WorkspaceID: e.WorkspaceID, SessionID: e.SessionID}, SessionFull, Notable)
	}
}

// addToGroup counts a prompt in its group. Given-up prompts pile up, so the newest stands for them. Of prompts that
// still wait, the oldest shows best how long the trouble has lasted.
func (s *Survey) addToGroup(e outbox.Entry, state State, urgency Urgency) {
	key := groupKey{e.WorkspaceID, state}
	group := s.groups[key]
	if group == nil {
		group = &Group{OldestAt: e.AcceptedAt}
		s.groups[key] = group
	}
	group.Count++
	group.newestSeq = e.Seq

	isMoreUrgent := urgency > group.Urgency
	if isMoreUrgent {
		group.oldestSeq = e.Seq
	}
	if isMoreUrgent || state.IsGivenUp() {
		e.Text, e.Model = "", nil
		group.State, group.Urgency, group.Example, group.DueSince = state, urgency, e, dueSince(e)
	}
}

// MaxNewestErrors is the highest count for [Survey.BeforeNewestErrors].
const MaxNewestErrors = 20

// BeforeNewestErrors returns the Seq after which only count prompts are in error, or 0 if no more than that are.
func (s *Survey) BeforeNewestErrors(count int) int64 {
	if len(s.lastErrors) <= count {
		return 0
	}
	return s.lastErrors[len(s.lastErrors)-count-1]
}

// HasParkedInDoubt reports whether unparking a workspace may send a prompt that has already arrived.
func (s *Survey) HasParkedInDoubt(workspace string) bool { return s.inDoubt[workspace] }

// Workspaces returns the sorted names of the workspaces that have prompts or are parked.
func (s *Survey) Workspaces() []string {
	names := slices.AppendSeq(slices.Collect(maps.Keys(s.inDoubt)), maps.Keys(s.Holds))
	slices.Sort(names)
	return slices.Compact(names)
}

// Groups returns the troubles of a whole outbox, the most urgent and then the oldest first.
func (s *Survey) Groups() []Group {
	// A Go service can raise the cap in its code. A session beyond the default shows that it has.
	isCapUnknown := s.exceedsCap && s.Config.Cap == outbox.DefaultConfig().Cap
	groups := s.callbackGroups()
	for _, stored := range s.groups {
		group := *stored
		switch {
		case group.State != SessionFull:
			group.Diagnosis = s.Diagnose(group.Example)
			if group.State == Failed && group.Count > 1 {
				group.Steps = manyFailuresSteps(group.Example.WorkspaceID)
			}
			group.Steps = slices.Concat(lookupSteps(group), s.oldFailureSteps(group), heldBackSteps(group), group.Steps)
		case isCapUnknown:
			continue
		default:
			group.Cause = fmt.Sprintf("%s has reached the limit of %d, and refuses new prompts", group.Example.SessionID, s.Config.Cap)
			group.Steps = fullSessionSteps(group.Example.Lane())
		}
		groups = append(groups, group)
	}

	for workspace, hold := range s.Holds {
		if s.groups[groupKey{workspace, Parked}] == nil && s.groups[groupKey{workspace, ParkedInDoubt}] == nil {
			idle := Diagnosis{Parked, Passing, hold.Reason, unparkSteps(workspace, s.HasParkedInDoubt(workspace))}
			groups = append(groups, Group{Diagnosis: idle, Example: outbox.Entry{WorkspaceID: workspace}})
		}
	}

	slices.SortFunc(groups, func(a, b Group) int {
		return cmp.Or(cmp.Compare(b.Urgency, a.Urgency), cmp.Compare(a.oldestSeq, b.oldestSeq), cmp.Compare(a.Example.WorkspaceID, b.Example.WorkspaceID))
	})
	return groups
}

// Pick returns up to limit of the groups, in their order. The troubles take turns, so that one that
// affects many workspaces hides no other. Of equally urgent groups, those with the newest prompts are chosen.
func Pick(groups []Group, limit int) (picked []Group) {
	turns, order, seen := make([]int, len(groups)), make([]int, len(groups)), map[State]int{}
	for i := range order {
		order[i] = i
	}
	slices.SortStableFunc(order, func(a, b int) int {
		return cmp.Or(cmp.Compare(groups[b].Urgency, groups[a].Urgency), cmp.Compare(groups[b].newestSeq, groups[a].newestSeq))
	})

	for _, i := range order {
		turns[i] = seen[groups[i].State]
		seen[groups[i].State]++
	}
	slices.SortStableFunc(order, func(a, b int) int { return cmp.Compare(turns[a], turns[b]) })
	for _, i := range slices.Sorted(slices.Values(order[:min(limit, len(order))])) {
		picked = append(picked, groups[i])
	}
	return picked
}
