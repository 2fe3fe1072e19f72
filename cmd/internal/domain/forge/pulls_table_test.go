package forge

import (
	"testing"

	"github.com/tundish-go/tundish/internal/test/table"
)

func TestARemarkIsNewUntilItAndItsEditsAreReported(t *testing.T) {
	state := State{Since: 1, Pulls: map[int64]pullState{1: {Seen: []string{"edited", "seen"}, Edits: map[string]debounced{"edited": {Since: 5}}}}}
	row := table.Of(t, Remark{ID: "new"}, func(r Remark) bool { return state.IsNew(Pull{ID: 1}, r) })
	row("new", true, nil)
	row("not submitted", false, func(r *Remark) { r.Pending = true })
	row("seen", false, func(r *Remark) { r.ID = "seen" })
	row("edited", true, func(r *Remark) { r.ID = "edited" })
}

func TestALineCommentWakesOnceItIsVisibleAndHasAnAuthor(t *testing.T) {
	row := table.Of(t, Remark{ID: "l", Author: "ann", Member: true, Body: "Why?"}, func(r Remark) bool {
		mail := Next(State{Since: 1}, Look{Pulls: []Pull{{LineComments: []Remark{r}}}}).Mail
		return len(mail) == 1 && mail[0].Wake
	})
	row("without a review", true, nil)
	row("its review is not submitted", false, func(r *Remark) { r.Review = "r" })
	row("its account is deleted", false, func(r *Remark) { r.Author = "" })
}

func TestWorkIsFinishedOnceItsHeadIsMergedOrDeleted(t *testing.T) {
	type ending struct {
		Look
		pull Pull
	}
	row := table.Of(t, ending{Look{Head: "head"}, Pull{Head: "head", Closed: true, Merged: true}}, func(e ending) bool { return e.closedMail(e.pull, "").Finished })
	row("merged", true, nil)
	row("pushed since", false, func(e *ending) { e.Head = "next" })
	row("another is open", false, func(e *ending) { e.Pulls = []Pull{{ID: 2}} })
	row("closed", false, func(e *ending) { e.pull.Merged = false })
	row("closed and deleted", true, func(e *ending) { e.pull.Merged, e.Head = false, "" })
}

func TestAChangeIsReportedOnceItHasLasted(t *testing.T) {
	row := table.Of(t, debounced{Told: "old", Since: 100}, func(d debounced) debounced {
		next, _ := d.observe("", 110, 10)
		return next
	})
	row("it has lasted", debounced{}, nil)
	row("not yet", debounced{Told: "old", Since: 101}, func(d *debounced) { d.Since++ })
	row("it is new", debounced{Told: "old", Since: 110}, func(d *debounced) { d.Since = 0 })
	row("the clock was set back", debounced{Told: "old", Since: 110}, func(d *debounced) { d.Since = 900 })
}

// Rules: WATCH-8.5
func TestOnlyVisibleEditsOfTrustedAppsAreFollowed(t *testing.T) {
	type counts struct{ followed, reported int }
	row := table.Of(t, Remark{ID: "c", Author: "app[bot]", Body: "Done."}, func(r Remark) counts {
		var change Change
		edits := map[string]debounced{"c": {Told: "placeholder"}}
		for _, second := range []int64{100, 100 + editDebounceSeconds} {
			edits = change.updateEdits(edits, Look{Trust: []string{"app[bot]"}, Time: second}, Pull{Comments: []Remark{r}})
		}
		return counts{len(edits), len(change.Mail)}
	})
	row("an edit", counts{1, 1}, nil)
	row("a hidden text", counts{1, 0}, func(r *Remark) { r.Body = "<!-- state -->" })
	row("an app that is no longer trusted", counts{}, func(r *Remark) { r.Author = "other[bot]" })
	row("unchanged", counts{1, 0}, func(r *Remark) { *r = Remark{ID: "c"} })
	row("unchanged, and never followed", counts{}, func(r *Remark) { *r = Remark{ID: "d"} })
}

// Rules: WATCH-8.4
func TestTheFirstSentenceFollowsLabelsAndMarkup(t *testing.T) {
	for _, body := range []string{"_Minor_\n\nIt leaks.", "![high](a.svg)\nIt leaks.", "```go\nIt leaks.", "<img alt=\"is open\">\nIt leaks."} {
		if first, _ := splitFirstSentence(visibleText(body)); first != "It leaks." {
			t.Errorf("%q begins with %q", body, first)
		}
	}
	if code := "Call `file open` first. [1]"; visibleText(code) != code {
		t.Errorf("code is shown as %q", visibleText(code))
	}
}
