package session

import (
	"fmt"
	"slices"
	"time"
)

// moment lets some seconds pass, and returns the time as git's logs have it.
func (w *world) moment() Moment {
	w.now = w.now.Add(3 * time.Second)
	return Moment{w.now.Unix() * 1e6, w.now.Unix()*1e6 + 999_999}
}

// hook records a step of a host's work.
func (w *world) hook(h *host, step Step) {
	step.Now, step.Worktree = w.moment().Earliest, h.Folder
	for _, span := range h.SpansOf(step) {
		h.work.Add(span)
	}
	h.WorkedAt, h.Working = step.Now, step.TurnContinues
}

// commitAndPush has a turn of a host, and a push of a new commit from its worktree. The session or the
// user makes the commit, and a command, a script, the user or another session pushes it.
func (w *world) commitAndPush(h *host, b Upstream) {
	var made, pushed Moment
	byUser, owner := w.random.IntN(5) == 0, h
	if byUser {
		made = w.moment()
	}
	w.hook(h, Step{Beginning: true, TurnContinues: true})
	if !byUser {
		made = w.moment()
	}

	switch pusher := w.random.IntN(4); pusher {
	case 0, 1: // a git push, or a script
		pushed = w.moment()
		w.hook(h, Step{MayPush: pusher == 0, TurnContinues: true})
		w.hook(h, Step{})
	case 2: // the user
		w.hook(h, Step{})
		if pushed = w.moment(); byUser {
			owner = nil
		}
	case 3:
		w.hook(h, Step{})
		other := w.hosts[w.random.IntN(len(w.hosts))]
		w.hook(other, Step{Beginning: true, TurnContinues: true})
		pushed = w.moment()
		w.hook(other, Step{MayPush: true, TurnContinues: true})
		if w.hook(other, Step{}); byUser {
			owner = other
		}
		w.turn(other)
	}
	w.look(b, h.Folder, made, pushed, owner)
	w.turn(h)
}

// look lets each session weigh a push, in any order, and checks who has the branch afterwards.
func (w *world) look(b Upstream, worktree string, made, pushed Moment, owner *host) {
	w.serial++
	sightings := map[string]Sighting{"app": {}, "tree": {}}
	sightings[worktree] = Sighting{Made: made, Had: true, IsHead: true}
	push := Push{Upstream: b, Commit: fmt.Sprint(w.serial), At: w.now.Unix(), LoggedAt: pushed.Latest}
	for _, i := range w.random.Perm(len(w.hosts)) {
		h := w.hosts[i]
		push.Evidence = w.evidence(&h.work, pushed, sightings)
		w.desk.AttributePush(h.Session, FoundPush{Candidate: Candidate{Push: push}, Logged: true})
		h.work.Spans = slices.DeleteFunc(h.work.Spans, func(s Span) bool { return s.MayPush }) // the next push is another story
	}

	pusher, known := w.desk.lastPusher(b)
	if owner != nil {
		w.demand(pusher == owner.Session, "%s belongs to %s, but another has it", b.Branch, owner.Name)
		w.pushed[b] = owner
		return
	}
	w.demand(pusher == nil || known.Commit != push.Commit, "the user's push of %s belongs to nobody, but a session has it", b.Branch)
	if pusher == nil {
		delete(w.pushed, b)
	}
}
