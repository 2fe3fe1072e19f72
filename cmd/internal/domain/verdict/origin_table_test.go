package verdict

import (
	"testing"

	"github.com/tundish-go/tundish/internal/test/table"
)

// Rules: WATCH-5.7, WATCH-5.12, WATCH-5.13
func TestARunCountsIfThePushOrItsAuthorHasStartedIt(t *testing.T) {
	type runs struct {
		first, second Origin
		commit        Authorship
	}
	rowsOf := func(second Origin) func(string, bool, func(*runs)) {
		push := Origin{Trigger: Push, Actor: "me", Created: 1000, Ended: 2000}
		return table.Of(t, runs{push, second, Authorship{Logins: []string{"", "Me"}}}, func(r runs) bool {
			return Counting([]Origin{r.first, r.second}, r.commit)[1]
		})
	}

	row := rowsOf(Origin{Actor: "me"})
	row("a schedule", false, nil)
	row("a required schedule", true, func(r *runs) { r.second.IsRequired = true })
	row("a push", true, func(r *runs) { r.second.Trigger = Push })

	row = rowsOf(Origin{Trigger: Request, Actor: "ann"})
	row("a colleague's request", false, nil)
	row("the author's request", true, func(r *runs) { r.second.Actor = "me" })
	row("nobody's request", false, func(r *runs) { r.second.Actor = "" })
	row("an app's request", true, func(r *runs) { r.second.IsByApp = true })
	row("an app's request on the default branch", false, func(r *runs) { r.second.IsByApp, r.commit.IsDefaultHead = true, true })

	row = rowsOf(Origin{Trigger: Publishing, Actor: "deploy", IsByApp: true, Created: 2000 + publishingSeconds})
	row("an app's deployment", true, nil)
	row("a late deployment", false, func(r *runs) { r.second.Created++ })
	row("a deployment while the push's run goes on", true, func(r *runs) { r.first.Ended = 0 })
	row("a deployment as the only run that counts", true, func(r *runs) { r.first.Trigger = Unrelated })
	row("a colleague's tag", false, func(r *runs) { r.second.IsByApp = false })
	row("the author's tag", true, func(r *runs) { r.second.IsByApp, r.second.Actor = false, "me" })

	row = rowsOf(Origin{Trigger: FollowUp, Actor: "me", Created: 2000 + followUpSeconds})
	row("a follow-up at the end", true, nil)
	row("a follow-up at the start", true, func(r *runs) { r.second.Created = 1001 })
	row("a follow-up in between", false, func(r *runs) { r.second.Created = 1500 })
	row("a follow-up of the first attempt", true, func(r *runs) { r.second.Created, r.first.WasRerun = 1500, true })
	row("a follow-up long after a rerun", false, func(r *runs) { r.second.Created, r.first.WasRerun = 3000, true })
	row("a colleague's follow-up", false, func(r *runs) { r.second.Actor = "ann" })
}

// Rules: WATCH-5.14
func TestAPostedCheckBelongsToTheRunOfItsTime(t *testing.T) {
	counting, others := []Origin{{Created: 10, Ended: 30}}, []Origin{{Created: 20, Ended: 40}}
	for postedAt, want := range map[int64]bool{5: false, 15: false, 25: false, 35: true, 45: false} {
		if got := IsPostedByOther(postedAt, counting, others); got != want {
			t.Errorf("posted at %d: got %t", postedAt, got)
		}
	}
	if !IsPostedByOther(25, []Origin{{Created: 26}}, others) {
		t.Error("a run that began later is taken to have posted the check")
	}
}
