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
		want   WakeBlocker
	}{
		"idle":              {func(*Facts) {}, route, WakeBlocker{}},
		"closed":            {func(f *Facts) { f.Session.Ended = true }, message, WakeBlocker{Reason: Closed}},
		"git fails":         {func(f *Facts) { f.Session.GitError, f.Session.BranchSubscriptions = "no", nil }, route, WakeBlocker{Reason: GitFailed, Detail: "no"}},
		"git and a message": {func(f *Facts) { f.Session.GitError, f.Session.BranchSubscriptions = "no", nil }, message, WakeBlocker{}},
		"another leads":     {func(f *Facts) { slices.Reverse(f.Sessions.Open) }, route, WakeBlocker{Reason: OtherLeads, Detail: "b"}},
		"that one has left": {func(f *Facts) { f.Sessions.Open[1].Moved = true; slices.Reverse(f.Sessions.Open) }, route, WakeBlocker{}},
		"an old failure":    {func(f *Facts) { f.Session.AwaitPollUntil = now.Unix() + 1 }, route, WakeBlocker{Reason: AwaitsPoll, Until: now.Add(time.Second)}},
		"limited":           {func(f *Facts) { f.Failure.Reset = now.Add(time.Hour) }, message, WakeBlocker{Reason: UsageLimit, Until: now.Add(time.Hour)}},
		"after the reset":   {func(f *Facts) { f.Failure.Reset = now.Add(-resetSlack) }, message, WakeBlocker{}},
		"paused":            {func(f *Facts) { f.PausedUntil = now.Add(time.Hour) }, message, WakeBlocker{Reason: Paused, Until: now.Add(time.Hour)}},
		"after the pause":   {func(f *Facts) { f.PausedUntil = now }, message, WakeBlocker{}},
		"waking is off":     {func(f *Facts) { f.WakingOff = true }, route, WakeBlocker{Reason: WakingOff}},
		"a dialog":          {func(f *Facts) { f.Busy, f.Dialog = true, "may I" }, message, WakeBlocker{Reason: Dialog, Detail: "may I"}},
		"busy":              {func(f *Facts) { f.Busy, f.Waiter = true, Waiter{Killed: true} }, message, WakeBlocker{Reason: Busy}},
		"killed":            {func(f *Facts) { f.Waiter = Waiter{Killed: true} }, message, WakeBlocker{Reason: WaiterKilled}},
		"no waiter":         {func(f *Facts) { f.Waiter = Waiter{} }, message, WakeBlocker{Reason: NoWaiter}},
		"not in --only":     {func(f *Facts) { f.Waiter.Only = []string{inbox.WatchQueue} }, item, WakeBlocker{Reason: NotInOnly, Detail: "ci"}},
		"in --only":         {func(f *Facts) { f.Waiter.Only = []string{inbox.WatchQueue} }, route, WakeBlocker{}},
		"batched":           {func(f *Facts) { f.Waiter.Woken = ago(10 * time.Second) }, item, WakeBlocker{Reason: Batched, Until: now.Add(50 * time.Second)}},
		"urgent":            {func(f *Facts) { f.Waiter.Woken = ago(10 * time.Second) }, route, WakeBlocker{}},
		"screen unknown":    {func(f *Facts) { f.ScreenUnknown = true }, message, WakeBlocker{Reason: ScreenUnknown}},
		"a failed notice": {
			func(f *Facts) { f.Waiter.Woken, f.Waiter.Error = ago(time.Second), "no codex" },
			message, WakeBlocker{Reason: NoticeFailed, Until: now.Add(2 * time.Second), Detail: "no codex", Quiet: true},
		},
		"the rate limit": {
			func(f *Facts) { f.Waiter.Woken = slices.Repeat(ago(time.Minute), inbox.MaxWakes) },
			message, WakeBlocker{Reason: RateLimit, Until: now.Add(59 * time.Minute)},
		},
	} {
		s := &Session{Name: "a", Key: "1", BranchSubscriptions: []string{route.Name}}
		f := Facts{Session: s, Now: now, Waiter: Waiter{Runs: true, Every: time.Minute, EagerRoutes: true}}
		f.Sessions = &KnownSessions{Open: []*Session{s, {Name: "b", Key: "2", BranchSubscriptions: s.BranchSubscriptions}}}
		if c.change(&f); WakeBlockerFor(f, c.sub) != c.want {
			t.Errorf("%s: %+v, want %+v", name, WakeBlockerFor(f, c.sub), c.want)
		}
	}
}

// Rules: SES-8.4
func TestANameIsForgottenOnlyWithoutItsFolder(t *testing.T) {
	desk := KnownSessions{Open: []*Session{{Name: "open"}}}
	for absence, want := range map[Absence]bool{
		{For: 400 * Week, FolderExists: true}: false, {For: Week}: false, {For: Week + 1}: true,
	} {
		if desk.ShouldForget("closed", absence) != want || desk.ShouldForget("open", absence) {
			t.Errorf("%+v: want %v, and false for a name in use", absence, want)
		}
	}
}

// Rules: SES-18.2
func TestANeighborHoldsItsNameWhileItShowsSignsOfLife(t *testing.T) {
	for signs, want := range map[Liveness]struct {
		name    string
		evicted bool // also when nobody wants its name
	}{
		{HasWaiter: true, SinceLastHook: RetentionPeriod}: {"app.claude-2", false},
		{SinceLastHook: maxQuiet - 1}:                     {"app.claude-2", false},
		{SinceLastHook: maxQuiet}:                         {"app.claude", false},
		{SinceLastHook: Week + 1}:                         {"app.claude", true},
		{WaiterKilled: true}:                              {"app.claude", true},
	} {
		desk := KnownSessions{Elsewhere: []Neighbor{{Name: "app.claude", Liveness: signs}}}
		if plan := desk.Reconcile("ann"); len(plan.Evict) > 0 != want.evicted || len(plan.Suspend) != len(plan.Evict) {
			t.Errorf("%+v: the plan is %+v", signs, plan)
		}
		s := desk.Enter(Arrival{Session: Session{Key: "1", Role: "claude-code"}, Stem: "app", Short: "claude"})
		if plan := desk.Reconcile("ann"); s.Name != want.name || len(plan.Evict) > 0 != (s.Name == "app.claude") || len(plan.Suspend) > 0 {
			t.Errorf("%+v: the newcomer is %s, and the plan is %+v", signs, s.Name, plan)
		}
	}
}

// Rules: SRC-2.4
func TestSourcesWakeASessionOnlyBelowHalfOfItsLimit(t *testing.T) {
	now := time.UnixMilli(1_800_000_000_000)
	for oldest, wait := range map[time.Duration]time.Duration{-time.Minute: 0, 50 * time.Minute: 10 * time.Minute, time.Hour: 0} {
		woken := append(slices.Repeat([]int64{now.UnixMilli()}, inbox.MaxWakes/2-1), now.Add(-oldest).UnixMilli())
		var want WakeBlocker
		if wait > 0 {
			want = WakeBlocker{Reason: SourcesLimit, Until: now.Add(wait)}
		}
		if got := (Facts{Now: now, Waiter: Waiter{Woken: woken}}).SourcesBlocker(); got != want {
			t.Errorf("with the thirtieth wake-up %v ago: %+v", oldest, got)
		}
	}
}
