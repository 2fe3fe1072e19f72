package forge

import (
	"strings"
	"testing"

	"github.com/tundish-go/tundish/internal/domain/verdict"
)

// failingAsBase returns a poll of an open pull request whose only check fails as on a commit of main.
func failingAsBase(head, baseCommit string) Look {
	cause := func(int) string { return "error: boom" }
	look := Look{Time: 1, Head: head, Checks: []Check{{Group: "test", Name: "test", Result: Red, Cause: cause}}, Pulls: []Pull{{Head: head}}}
	look.Details.OnBase = func(verdict.CheckID) *verdict.BaseFailure {
		return &verdict.BaseFailure{Branch: "main", Commit: baseCommit, Cause: cause}
	}
	return look
}

// Rules: SEE-4.11
func TestASharedFailureSaysWhetherItBlocksTheMerge(t *testing.T) {
	for i, c := range []struct {
		change func(*Look)
		says   string
	}{
		{func(*Look) {}, "It is unknown whether the failure blocks the merge."},
		{func(l *Look) { l.Details.KnowsRequired = true }, "The failure does not block the merge."},
		{func(l *Look) { l.Checks[0].Details.Required = true }, "The failure blocks the merge."},
		{func(l *Look) { l.Pulls = nil }, ""},
		{func(l *Look) { l.Details.OnBase = nil }, ""},
	} {
		look := failingAsBase("a", "m")
		c.change(&look)
		if text := Next(State{}, look, nil).Mail[0].Text; !strings.Contains(text, c.says) || strings.Contains(text, "block") != (c.says != "") {
			t.Errorf("case %d: got %q", i, text)
		}
	}
}

// Rules: SEE-4.11
func TestARedBaseIsReadUntilItPasses(t *testing.T) {
	var state State
	for i, c := range []struct {
		head, base          string
		change              func(*Look)
		passes              bool
		isRead, isRepaired  bool
		baseCommit, relapse string
	}{
		{head: "a", base: "m", baseCommit: "m"},
		{head: "b", base: "n", change: func(l *Look) { l.Checks[0].Result = Undecided }},
		{head: "b", base: "n", isRead: true, baseCommit: "m"},
		{head: "b", change: func(l *Look) { l.Pulls = nil }, isRead: true, baseCommit: "m"},
		{head: "b", relapse: "r", isRead: true, baseCommit: "m"},
		{head: "b", passes: true, isRead: true, isRepaired: true, baseCommit: "m"},
		{head: "b", isRepaired: true, baseCommit: "m"},
		{head: "c", base: "o", baseCommit: "o"},
		{head: "c", change: func(l *Look) { l.Pulls[0].Closed = true }, baseCommit: "o"},
	} {
		look, isRead := failingAsBase(c.head, c.base), false
		look.Details.CourseOnBase = func(verdict.CheckID, string) verdict.Course {
			isRead = true
			return verdict.Course{HasPassed: c.passes || c.relapse != "", Relapse: c.relapse}
		}
		if c.change != nil {
			c.change(&look)
		}
		change := Next(state, look, nil)
		if v := change.Verdict; isRead != c.isRead || v.BaseIsRepaired != c.isRepaired || v.BaseCommit != c.baseCommit || !strings.HasPrefix(v.BaseRelapse, c.relapse) {
			t.Errorf("poll %d: the base was read: %v; the verdict is %+v", i, isRead, v)
		}
		state = change.State([]int64{1})
	}
}

// Rules: SEE-10.6
func TestAFailedMergeWakesOnlyTheAgentThatHasPushedIt(t *testing.T) {
	for sessionCommit, wakes := range map[string]bool{"": false, "a": true} {
		look := Look{Head: "a", Default: true, User: "me", Pusher: "me", Checks: []Check{{Result: Red}}}
		look.Details.IsWatchedMerge, look.Details.SessionCommit = true, sessionCommit
		if mail := Next(State{}, look, nil).Mail[0]; mail.Wake != wakes {
			t.Errorf("after a push of %q, got %+v", sessionCommit, mail)
		}
	}
}
