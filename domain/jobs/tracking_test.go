package jobs

import (
	"strings"
	"testing"

	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/test/table"
)

func waitingJob() Facts {
	rules := inbox.DefaultRules("q")
	rules.Share, rules.Consume = inbox.One, inbox.OnAck
	return Facts{
		Subscription: inbox.Subscription{Name: "s", Rules: rules, Scan: 4}, Bindings: []inbox.Binding{{Subscriber: "ann", Position: 5}},
		Item: inbox.Item{ID: 5}, Now: 100,
	}
}

func leased(owner string, until, attempts int64) func(*Facts) {
	return func(f *Facts) {
		f.Subscription.Scan, f.Lease = 5, &inbox.Lease{Owner: owner, Granted: 90, Until: until, Attempts: attempts}
	}
}

func sharedByAll(positions ...int64) func(*Facts) {
	return func(f *Facts) {
		f.Subscription.Rules.Share, f.Bindings = inbox.All, nil
		for i, position := range positions {
			f.Bindings = append(f.Bindings, inbox.Binding{Subscriber: string(rune('a' + i)), Position: position})
		}
	}
}

// Rules: ASK-2.1
func TestStateOfAnItem(t *testing.T) {
	row := table.Of(t, waitingJob(), Facts.State)
	row("before the shared position reaches it", Waiting, nil)
	row("acked", Done, func(f *Facts) { f.Ack = &inbox.Ack{} })
	row("leased", Running, leased("ann", 101, 3))
	row("its lease has ended", Retrying, leased("ann", 100, 2))
	row("given back with a delay", Retrying, leased("", 200, 1))
	row("its last lease has ended", Dead, leased("ann", 100, 3))
	row("unusable rules", Broken, func(f *Facts) { f.Subscription.Broken = "x" })
	row("rejected", Rejected, func(f *Facts) { f.Filter.Rejects = true })
	row("the filter fails", FilterError, func(f *Facts) { f.Filter.Error = "x" })
	row("expired", Expired, func(f *Facts) { f.Item.ExpiresAt = 100 })
	row("passed without a lease", Skipped, func(f *Facts) { f.Subscription.Scan = 5 })
	row("passed where no lease is granted", Passed, func(f *Facts) { f.Subscription.Scan, f.Subscription.Rules.Consume = 5, inbox.OnRead })
	row("a lease from earlier rules", Retrying, func(f *Facts) { leased("ann", 100, 1)(f); f.Subscription.Rules.Consume = inbox.OnRead })
	row("every reader is past it", Passed, sharedByAll(5, 6))
	row("one reader is not", Waiting, sharedByAll(5, 4))
	row("no reader", Waiting, sharedByAll())
}

// Rules: ASK-2.2
func TestExplanationSaysWhatTheRecordsCannotTell(t *testing.T) {
	for want, change := range map[string]func(*Facts){
		"a and b are past it. It was delivered, unless": sharedByAll(5, 6),
		"b has not pulled it yet. a is past it.":        sharedByAll(5, 4),
		"a, b, c and 2 others have not":                 sharedByAll(0, 0, 0, 0, 0),
		"no subscriber":                                 sharedByAll(),
		"did is not recorded":                           func(f *Facts) { f.Filter.Rejects, f.Subscription.Scan = true, 5 },
		"no time to try the filter":                     func(f *Facts) { f.Filter.IsUntried = true },
		"ann ended without an ack, in attempt 2 of 3":   leased("ann", 100, 2),
		"A worker had already begun it":                 leased("", 100, 0),
		"with all of its attempts left":                 leased("", 100, 0),
	} {
		facts := waitingJob()
		change(&facts)
		if got := facts.Delivery().Explanation; !strings.Contains(got, want) {
			t.Errorf("%q lacks %q", got, want)
		}
	}
}

// Rules: VIEW-9.5
func TestWhichItemsAreUnread(t *testing.T) {
	row := table.Of(t, waitingJob(), Facts.IsUnread)
	row("waiting", true, nil)
	row("scheduled and due", true, func(f *Facts) { f.Item.ID = 0 })
	row("unusable rules", true, func(f *Facts) { f.Subscription.Broken = "x" })
	row("the filter fails", true, func(f *Facts) { f.Filter.Error = "x" })
	row("its retry is due", true, leased("", 100, 1))
	row("its retry is delayed", false, leased("", 101, 1))
	row("running", false, leased("ann", 101, 1))
	row("dead", false, leased("ann", 100, 3))
	row("rejected", false, func(f *Facts) { f.Filter.Rejects = true })
	row("expired", false, func(f *Facts) { f.Item.ExpiresAt = 100 })
}

// Rules: ACK-3.18
func TestWhichRetriesComeTooLate(t *testing.T) {
	delayed := waitingJob()
	leased("", 200, 1)(&delayed)
	delayed.Item.ExpiresAt = 200

	row := table.Of(t, delayed, Facts.ExpiresBeforeRetry)
	row("it expires when the delay ends", true, nil)
	row("it has expired", true, func(f *Facts) { f.Item.ExpiresAt = 100 })
	row("it expires a second later", false, func(f *Facts) { f.Item.ExpiresAt = 201 })
	row("it is running", false, leased("ann", 200, 1))
	row("it has expired without a lease", false, func(f *Facts) { f.Item.ExpiresAt, f.Lease = 100, nil })

	if text := delayed.Delivery().Explanation; !strings.Contains(text, "It expires before its retry") {
		t.Errorf("the explanation is %q", text)
	}
}

// Rules: VIEW-9.8
func TestOnlySeveralItemsCanSupersedeEachOther(t *testing.T) {
	for _, c := range []struct {
		selection     inbox.Select
		limit, unread int64
		want          bool
	}{
		{selection: inbox.SinceLastRead, limit: 1, unread: 9},
		{selection: inbox.Latest, limit: 2, unread: 2},
		{selection: inbox.Latest, limit: 2, unread: 3, want: true},
		{selection: inbox.LatestPerKey, unread: 1},
		{selection: inbox.LatestPerKey, limit: 5, unread: 2, want: true},
	} {
		if MaySupersede(inbox.Rules{Select: c.selection, Limit: c.limit}, c.unread) != c.want {
			t.Errorf("wrong for %+v", c)
		}
	}
}

// Rules: ACK-4.6
func TestADeadJobNamesTheCauseOfItsDeath(t *testing.T) {
	old := inbox.Failure{Attempt: 1, Kind: inbox.FailedWithError, Error: "smtp: 421"}
	for name, row := range map[string]struct {
		last                  inbox.Failure
		wantEnding, wantError string
	}{
		"an error":     {inbox.Failure{Attempt: 3, Kind: inbox.FailedWithError, Error: "no disk"}, "was its last.", "no disk"},
		"a lost lease": {inbox.Failure{Attempt: 3, Kind: inbox.LeaseLost, Owner: "ann", Error: "lost"}, "may have crashed.", "lost"},
		"no reason":    {inbox.Failure{Attempt: 3, Kind: inbox.FailedWithError}, "was its last.", inbox.NoReasonText},
		"no record":    {old, "no record of how that attempt ended.", "in attempt 1: smtp: 421"},
	} {
		facts := waitingJob()
		facts.Lease, facts.History = &inbox.Lease{Owner: "ann", Attempts: 3, Parked: true}, inbox.History{old, row.last}
		if got := facts.Delivery(); !strings.HasSuffix(got.Explanation, row.wantEnding) || got.Error != row.wantError {
			t.Errorf("%s: got %q with the error %q", name, got.Explanation, got.Error)
		}
	}
}

// Rules: ACK-4.7
func TestAJobIsRetryingSinceTheFirstFailureOfItsRound(t *testing.T) {
	facts := waitingJob()
	facts.Lease = &inbox.Lease{Granted: 40, Until: facts.Now + 9, Attempts: 1}
	facts.History = inbox.History{
		{At: 10, Attempt: 1, Kind: inbox.FailedWithError, Error: "old", RoundEnded: true},
		{At: 20, Attempt: 1, Kind: inbox.LeaseLost, Error: "lost"},
		{At: 30, Attempt: 2, Kind: inbox.Postponed, Error: "quota"},
	}
	if got := facts.Delivery(); got.RetryingSince != 20 || got.Postponed != "quota" || got.Error != "" || !strings.Contains(got.Explanation, "postponed") {
		t.Errorf("got %+v", got)
	}
	facts.Lease.Owner = "ann"
	if got := facts.Delivery(); got.State != Running || got.RetryingSince != 0 || got.Postponed != "" {
		t.Errorf("while it runs, got %+v", got)
	}
}

// Rules: ACK-4.7
func TestAJobThatIsPostponedAgainSaysSo(t *testing.T) {
	for name, row := range map[string]struct{ granted, until, want int64 }{
		"it was postponed once":        {30, 75, 0},
		"it was postponed again":       {75, 120, 75},
		"a shutdown has given it back": {75, 75, 0},
	} {
		facts := waitingJob()
		facts.Lease = &inbox.Lease{Granted: row.granted, Until: row.until}
		facts.History = inbox.History{{At: 30, Attempt: 1, Kind: inbox.Postponed, Error: "quota"}}
		got := facts.Delivery()
		if got.PostponedAgainAt != row.want || strings.Contains(got.Explanation, "repeatedly") != (row.want != 0) {
			t.Errorf("%s: got %+v", name, got)
		}
	}
}
