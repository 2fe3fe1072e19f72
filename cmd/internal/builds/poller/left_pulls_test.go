package poller

import (
	"testing"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/domain/waiting"
)

// A review can take longer than the week for which a push is listed.
// Rules: SEE-4.1, WATCH-14.5
func TestAPullRequestIsListedAlthoughItsPushIsOverAWeekOld(t *testing.T) {
	const day = 24 * time.Hour
	for name, c := range map[string]struct {
		before, after time.Duration // the agent leaves the branch
		quits         bool
	}{
		"its agent has gone to another branch":  {before: day, after: 7 * day},
		"its agent quits after eight days":      {before: 8 * day, quits: true},
		"no poll has followed its agent's quit": {before: day, after: 7 * day, quits: true},
	} {
		t.Run(name, func(t *testing.T) {
			simulate(t, func(r *rig) {
				d, records := &desk{rig: r, notified: map[string]int{}}, r.service.Sessions.Records
				w := d.begin("topic/1")
				d.work = []*work{w}
				w.run.End("success")
				d.look(c.before)
				w.agent.Upstream.Repo = ""
				if d.edit(func() error { return records.Save(w.agent) }); c.quits {
					d.edit(func() error { return records.CloseSession(w.agent) })
				}

				w.pull.Review("ann").Submit("APPROVED", "")
				d.look(c.after + every)
				if branches, _, err := r.service.Builds.Report(r.Context()); len(branches) != 1 || branches[0].Wait.Reason != waiting.Ready {
					r.Errorf("the branches are %+v (%v)", branches, err)
				}
				time.Sleep(15 * day) // on the fake clock
				if branches, err := r.service.Builds.Branches(r.Context()); len(branches) != 0 || err != nil {
					r.Errorf("after two quiet weeks, the branches are %+v (%v)", branches, err)
				}
			})
		})
	}
}

// The first polls of so many cost more than the budget's credit.
// Rules: WATCH-14.6
func TestLooksTakeTurnsAndLeaveRequestsForTheNextSession(t *testing.T) {
	simulate(t, func(r *rig) {
		r.leavePulls(60)
		for range 4 {
			time.Sleep(5 * time.Minute) // on the fake clock
			r.repo.Push("main", "ann")
			look := r.start(true)
			look.IsLook = true
			if err := look.run(r.Context()); err != nil {
				r.Fatal(err)
			}
			session := r.start(true)
			session.Only = r.branches[:1]
			if err := session.run(r.Context()); err != nil {
				r.Fatal(err)
			}
		}
		for _, push := range r.service.Sessions.ClosedPushes() {
			if !push.HasOpenPull {
				r.Errorf("no look has reached %s", push.Branch)
			}
		}
	})
}
