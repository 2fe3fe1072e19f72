package session

import (
	"testing"
	"time"

	"github.com/tundish-go/tundish/internal/test/table"
)

// rivals are the sessions a and b, both on main, and a push of the branch fix.
type rivals struct {
	a, b Session
	FoundPush
}

func pushOfFix(commit string, at int64) Push {
	return Push{Upstream: onGitHub("fix"), Commit: commit, At: at, LoggedAt: at, Evidence: Evidence{Clues: pushedDuringItsCall, Turn: 50}}
}

func newRivals() rivals {
	found := FoundPush{Candidate: Candidate{Push: pushOfFix("new", 100)}, Logged: true}
	return rivals{polledSession("a", onGitHub("main")), polledSession("b", onGitHub("main")), found}
}

func (r *rivals) sessions() *KnownSessions {
	r.a.Pushes, r.b.Pushes = r.a.Pushes.Clone(), r.b.Pushes.Clone()
	return &KnownSessions{Open: []*Session{&r.a, &r.b}}
}

// attributeToA returns the commit that a has for the pushed branch once it has found the push.
func attributeToA(r rivals) string {
	r.sessions().AttributePush(&r.a, r.FoundPush)
	if len(r.a.Pushes.Candidates) > 0 {
		return "a candidate"
	}
	commit, _ := Assignment{Upstream: r.Upstream, Session: &r.a}.LastPush()
	return commit
}

// Rules: WATCH-3.6
func TestAPushOutsideTheKnownRepositoryAwaitsConfirmation(t *testing.T) {
	row := table.Of(t, newRivals(), attributeToA)
	row("in its own repository", "new", nil)
	row("not logged", "a candidate", func(r *rivals) { r.Logged = false })
	row("another repository", "a candidate", func(r *rivals) { r.Repo = "me/secret" })
	row("another server", "a candidate", func(r *rivals) { r.Upstream = onMirror("fix") })

	confirmed := newRivals()
	confirmed.a.Upstream, confirmed.a.Pushes.Branches = Upstream{}, []Push{pushOfFix("old", 90)}
	row = table.Of(t, confirmed, attributeToA)
	row("confirmed before", "new", nil)
	row("another branch there", "a candidate", func(r *rivals) { r.Branch = "secret" })
	row("its namesake elsewhere", "a candidate", func(r *rivals) { r.Repo = "me/secret" })
}

// Rules: SES-9.8
func TestAPushChangesHandsOnlyForStrongerEvidenceOrANewerCommit(t *testing.T) {
	taken := newRivals()
	taken.b.Pushes.Branches = []Push{taken.Push}
	row := table.Of(t, taken, attributeToA)
	row("the same evidence", "", nil)
	row("a stronger clue", "new", func(r *rivals) { r.Evidence.Clues = madeInItsTurn })
	row("a stronger clue in an earlier log", "new", func(r *rivals) { r.Evidence.Clues, r.LoggedAt = madeInItsTurn, 99 })
	row("a later turn", "new", func(r *rivals) { r.Evidence.Turn++ })
	row("a later turn with a weaker clue", "", func(r *rivals) { r.Evidence = Evidence{Clues: pushedInItsTurn, Turn: 60} })
	row("an older commit", "", func(r *rivals) { r.Push = pushOfFix("old", 90) })
	row("the other has ended", "new", func(r *rivals) { r.b.Ended = true })
	row("the other has pushed to another repository", "new", func(r *rivals) { r.Repo, r.a.Upstream.Repo = "me/web", "me/web" })
}

// Rules: SES-9.17
func TestAnEarlierCommitClaimsAPushUnlessThereIsABetterClaim(t *testing.T) {
	rewritten := newRivals()
	rewritten.Evidence = Evidence{Turn: 50}
	row := table.Of(t, rewritten, attributeToA)
	row("no other claim", "new", nil)
	row("the other has it checked out", "", func(r *rivals) { r.b.Upstream = r.Upstream })
	row("both have", "new", func(r *rivals) { r.a.Upstream, r.b.Upstream = r.Upstream, r.Upstream })
	row("an ended one has", "new", func(r *rivals) { r.b.Upstream, r.b.Ended = r.Upstream, true })
	row("pushed since the commit", "", func(r *rivals) { r.b.Pushes.Branches = []Push{pushOfFix("old", 60)} })
	row("merged since the commit", "", func(r *rivals) { r.b.Pushes.Finished = []Push{pushOfFix("old", 60)} })
	row("merged before the commit", "new", func(r *rivals) { r.b.Pushes.Finished = []Push{pushOfFix("old", 40)} })
	row("that was this push", "new", func(r *rivals) { r.b.Pushes.Finished = []Push{pushOfFix("new", 60)} })
	row("that was another branch", "new", func(r *rivals) { r.b.Pushes.Finished, r.Branch = []Push{pushOfFix("old", 60)}, "docs" })
}

func TestAnOvertakenPushGoesToWhoeverHasTheBranchCheckedOut(t *testing.T) {
	overtaken := newRivals()
	overtaken.Evidence, overtaken.b.Upstream, overtaken.a.Pushes.Branches = Evidence{}, onGitHub("fix"), []Push{pushOfFix("old", 90)}
	row := table.Of(t, overtaken, attributeToA)
	row("the other has it", "", nil)
	row("nobody has it", "old", func(r *rivals) { r.b.Upstream = onGitHub("main") })
	row("the same commit", "old", func(r *rivals) { r.Commit = "old" })
	row("an earlier push", "old", func(r *rivals) { r.LoggedAt = 80 })
}

func TestAPushIsKnownIfAttributingItWouldChangeNothing(t *testing.T) {
	known := newRivals()
	known.a.Pushes.Branches = []Push{known.Push}
	row := table.Of(t, known, func(r rivals) bool {
		return r.a.KnowsPush(r.Branch, r.Commit, Moment{r.LoggedAt, r.LoggedAt}, r.Evidence)
	})
	row("recorded", true, nil)
	row("a candidate", true, func(r *rivals) { r.a.Pushes = Pushes{Candidates: []Candidate{r.Candidate}} })
	row("finished", true, func(r *rivals) { r.a.Pushes = Pushes{Finished: []Push{r.Push}} })
	row("another branch", false, func(r *rivals) { r.Branch = "docs" })
	row("another commit", false, func(r *rivals) { r.Commit = "newer" })
	row("pushed again", false, func(r *rivals) { r.LoggedAt++ })
	row("stronger evidence", false, func(r *rivals) { r.Evidence.Clues = madeInItsTurn })
	row("without evidence", true, func(r *rivals) { r.Evidence = Evidence{} })
	row("a colleague's commit", false, func(r *rivals) { r.Evidence, r.Commit = Evidence{}, "newer" })
	row("a colleague's branch", true, func(r *rivals) { r.Evidence, r.Commit, r.Branch = Evidence{}, "newer", "docs" })
}

// Rules: WATCH-3.6
func TestAMissingBranchConfirmsNoCandidate(t *testing.T) {
	if push, _ := (Confirmation{Answered: true, KnownLocally: true}).Resolve(Candidate{}, 0); push != nil {
		t.Errorf("%+v is confirmed", push)
	}
}

// Rules: SES-9.16
func TestAMirrorIsIgnoredOnlyIfItBringsNoNews(t *testing.T) {
	type mirror struct {
		Confirmation
		Session
	}
	row := table.Of(t, mirror{Confirmation{RealServer: "git.example", Unwatched: true}, polledSession("a", onGitHub("fix"))}, func(m mirror) bool {
		return m.IsUnwatchedMirror(&m.Session, Candidate{Push: Push{Upstream: onMirror("fix")}})
	})
	row("unwatched", true, nil)
	row("watched", false, func(m *mirror) { m.Unwatched = false })
	row("with webhooks", false, func(m *mirror) { m.Recipes = []string{"github-ci"} })
	row("another repository", false, func(m *mirror) { m.Upstream.Repo = "me/web" })
	row("the session's own server", false, func(m *mirror) { m.Upstream = onMirror("main") })
}

func TestACandidateIsPendingLongerIfTheServerHasNotAnswered(t *testing.T) {
	candidate := Candidate{Push: Push{Commit: "a", At: pushTime}}
	for answered, patience := range map[bool]time.Duration{true: candidateTime, false: unansweredTime} {
		end := pushTime + int64(patience/time.Second)
		for now, want := range map[int64]bool{end - 1: true, end: false} {
			if push, pending := (Confirmation{Answered: answered}).Resolve(candidate, now); push != nil || pending != want {
				t.Errorf("answered: %t; after %d seconds, got %v and %t, want nil and %t", answered, now-pushTime, push, pending, want)
			}
		}
	}
}
