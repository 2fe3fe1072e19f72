package session

import (
	"slices"
	"testing"
	"time"

	"github.com/tundish-go/tundish/domain/inbox"
)

// Rules: WAKE-9.1, WAKE-10.1
func TestCheckGivesEachReason(t *testing.T) {
	now, route := time.Unix(1_800_000_000, 0), routeOf(branch(0))
	message, item := inbox.Subscription{Name: "mail:a"}, inbox.Subscription{Name: "ci"}
	ago := func(d time.Duration) []int64 { return []int64{now.Add(-d).UnixMilli()} }
	for name, c := range map[string]struct {
		change func(*Facts)
		sub    inbox.Subscription
		want   Hold
	}{
		"idle":              {func(*Facts) {}, route, Hold{}},
		"closed":            {func(f *Facts) { f.Session.Ended = true }, message, Hold{Reason: Closed}},
		"git fails":         {func(f *Facts) { f.Session.GitError, f.Session.Routes = "no", nil }, route, Hold{Reason: GitFailed, Detail: "no"}},
		"git and a message": {func(f *Facts) { f.Session.GitError, f.Session.Routes = "no", nil }, message, Hold{}},
		"another leads":     {func(f *Facts) { slices.Reverse(f.Desk.Open) }, route, Hold{Reason: OtherLeads, Detail: "b"}},
		"that one has left": {func(f *Facts) { f.Desk.Open[1].Moved = true; slices.Reverse(f.Desk.Open) }, route, Hold{}},
		"an old failure":    {func(f *Facts) { f.Session.PollBy = now.Unix() + 1 }, route, Hold{Reason: AwaitsPoll, Until: now.Add(time.Second)}},
		"limited":           {func(f *Facts) { f.Failure.Reset = now.Add(time.Hour) }, message, Hold{Reason: UsageLimit, Until: now.Add(time.Hour)}},
		"after the reset":   {func(f *Facts) { f.Failure.Reset = now.Add(-resetSlack) }, message, Hold{}},
		"paused":            {func(f *Facts) { f.PausedUntil = now.Add(time.Hour) }, message, Hold{Reason: Paused, Until: now.Add(time.Hour)}},
		"after the pause":   {func(f *Facts) { f.PausedUntil = now }, message, Hold{}},
		"waking is off":     {func(f *Facts) { f.WakingOff = true }, route, Hold{Reason: WakingOff}},
		"a dialog":          {func(f *Facts) { f.Busy, f.Dialog = true, "may I" }, message, Hold{Reason: Dialog, Detail: "may I"}},
		"busy":              {func(f *Facts) { f.Busy, f.Waiter = true, Waiter{Killed: true} }, message, Hold{Reason: Busy}},
		"killed":            {func(f *Facts) { f.Waiter = Waiter{Killed: true} }, message, Hold{Reason: WaiterKilled}},
		"no waiter":         {func(f *Facts) { f.Waiter = Waiter{} }, message, Hold{Reason: NoWaiter}},
		"not in --only":     {func(f *Facts) { f.Waiter.Only = []string{inbox.WatchQueue} }, item, Hold{Reason: NotInOnly, Detail: "ci"}},
		"in --only":         {func(f *Facts) { f.Waiter.Only = []string{inbox.WatchQueue} }, route, Hold{}},
		"batched":           {func(f *Facts) { f.Waiter.Woken = ago(10 * time.Second) }, item, Hold{Reason: Batched, Until: now.Add(50 * time.Second)}},
		"urgent":            {func(f *Facts) { f.Waiter.Woken = ago(10 * time.Second) }, route, Hold{}},
		"screen unknown":    {func(f *Facts) { f.ScreenUnknown = true }, message, Hold{Reason: ScreenUnknown}},
		"a failed notice": {
			func(f *Facts) { f.Waiter.Woken, f.Waiter.Error = ago(time.Second), "no codex" },
			message, Hold{Reason: NoticeFailed, Until: now.Add(2 * time.Second), Detail: "no codex"},
		},
		"the rate limit": {
			func(f *Facts) { f.Waiter.Woken = slices.Repeat(ago(time.Minute), inbox.MaxWakes) },
			message, Hold{Reason: RateLimit, Until: now.Add(59 * time.Minute)},
		},
	} {
		s := &Session{Name: "a", Key: "1", Routes: []string{route.Name}}
		f := Facts{Session: s, Now: now, Waiter: Waiter{Runs: true, Every: time.Minute, EagerRoutes: true}}
		f.Desk = &Desk{Open: []*Session{s, {Name: "b", Key: "2", Routes: s.Routes}}}
		if c.change(&f); Check(f, c.sub) != c.want {
			t.Errorf("%s: %+v, want %+v", name, Check(f, c.sub), c.want)
		}
	}
}

// Rules: SES-8.4
func TestANameIsForgottenOnlyWithoutItsFolder(t *testing.T) {
	desk := Desk{Open: []*Session{{Name: "open"}}}
	for absence, want := range map[Absence]bool{
		{For: 400 * Week, FolderExists: true}: false, {For: Week}: false, {For: Week + 1}: true,
	} {
		if desk.Forgets("closed", absence) != want || desk.Forgets("open", absence) {
			t.Errorf("%+v: want %v, and false for a name in use", absence, want)
		}
	}
}

// Rules: SES-18.2
func TestANeighborHoldsItsNameWhileItShowsSignsOfLife(t *testing.T) {
	for signs, want := range map[Signs]struct {
		name    string
		evicted bool // also when nobody wants its name
	}{
		{Listens: true, Quiet: Memory}: {"app.claude-2", false},
		{Quiet: maxQuiet - 1}:          {"app.claude-2", false},
		{Quiet: maxQuiet}:              {"app.claude", false},
		{Quiet: Week + 1}:              {"app.claude", true},
		{Killed: true}:                 {"app.claude", true},
	} {
		desk := Desk{Elsewhere: []Neighbor{{Name: "app.claude", Signs: signs}}}
		if plan := desk.Reconcile("ann"); len(plan.Evict) > 0 != want.evicted || len(plan.Suspend) != len(plan.Evict) {
			t.Errorf("%+v: the plan is %+v", signs, plan)
		}
		s := desk.Enter(Arrival{Session: Session{Key: "1", Role: "claude-code"}, Stem: "app", Short: "claude"})
		if plan := desk.Reconcile("ann"); s.Name != want.name || len(plan.Evict) > 0 != (s.Name == "app.claude") || len(plan.Suspend) > 0 {
			t.Errorf("%+v: the newcomer is %s, and the plan is %+v", signs, s.Name, plan)
		}
	}
}
