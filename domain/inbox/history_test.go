package inbox

import (
	"encoding/json"
	"slices"
	"testing"
)

// withReasons is historyOf with a text for each failure, except for that of the attempt silent.
func withReasons(t *testing.T, events string, silent int64) History {
	t.Helper()
	history := historyOf(t, events)
	for i, f := range history {
		if f.Attempt != silent {
			history[i].Error = "a reason"
		}
	}
	return history
}

// Rules: ACK-4.4, ACK-4.6
func TestWhichFailureIsTheLastError(t *testing.T) {
	for name, row := range map[string]struct {
		events   string
		silent   int64
		attempts int64
		isDead   bool
		want     int64 // its attempt; 0 for none
	}{
		"no failure":                     {},
		"the later of two errors":        {events: "ee", attempts: 2, want: 2},
		"other kinds do not replace it":  {events: "epl", attempts: 3, want: 1},
		"nor does a nack without reason": {events: "ee", silent: 2, attempts: 2, want: 1},
		"only other kinds":               {events: "pl", attempts: 2},
		"an earlier round":               {events: "e p", attempts: 1},
		"the current round":              {events: "e e", attempts: 3, want: 3},
		"dead of an error":               {events: "le", attempts: 2, isDead: true, want: 2},
		"dead of a lost lease":           {events: "ell", attempts: 3, isDead: true, want: 3},
		"dead without a reason":          {events: "ee", silent: 2, attempts: 2, isDead: true, want: 2},
		"dead without a record":          {events: "e", attempts: 3, isDead: true, want: 1},
		"a postponement kills nothing":   {events: "ep", attempts: 2, isDead: true, want: 1},
		"dead in an earlier round":       {events: "l ", attempts: 1, isDead: true},
	} {
		got, found := withReasons(t, row.events, row.silent).LastError(Lease{Attempts: row.attempts}, row.isDead)
		if found != (row.want != 0) || found && got.Attempt != row.want {
			t.Errorf("%s: got %+v and %t, want attempt %d", name, got, found, row.want)
		}
	}
	if got, found := withReasons(t, "e", 0).LastError(Lease{Subscription: "other", Attempts: 1}, true); found {
		t.Errorf("another subscription got %+v", got)
	}
}

// Rules: ACK-4.5
func TestWhichLeasesAreRecordedAsLost(t *testing.T) {
	const now = 100
	for name, row := range map[string]struct {
		events string
		lease  Lease
		wantAt int64 // 0 for no loss
	}{
		"it has run out":             {lease: Lease{Owner: "w", Until: 90, Attempts: 1}, wantAt: 90},
		"a wrong clock granted it":   {lease: Lease{Owner: "w", Granted: 900, Until: 990, Attempts: 1}, wantAt: now},
		"it is live":                 {lease: Lease{Owner: "w", Until: 101, Attempts: 1}},
		"it was given back":          {lease: Lease{Until: 90, Attempts: 1}},
		"it is parked":               {lease: Lease{Owner: "w", Until: 90, Attempts: 1, Parked: true}},
		"its attempt has a record":   {events: "e", lease: Lease{Owner: "w", Until: 90, Attempts: 1}},
		"an earlier attempt has one": {events: "e", lease: Lease{Owner: "w", Until: 90, Attempts: 2}, wantAt: 90},
		"an earlier round has one":   {events: "l ", lease: Lease{Owner: "w", Until: 90, Attempts: 1}, wantAt: 90},
		"its attempt was postponed":  {events: "p", lease: Lease{Owner: "w", Until: 90, Attempts: 1}, wantAt: 90},
	} {
		var want Failure
		if row.wantAt != 0 {
			want = Failure{Attempt: row.lease.Attempts, At: row.wantAt, Error: LostLeaseText, Kind: LeaseLost, Owner: "w"}
		}
		if got, found := History(historyOf(t, row.events)).UnrecordedLoss(row.lease, now); got != want || found != (row.wantAt != 0) {
			t.Errorf("%s: got %+v and %t, want %+v", name, got, found, want)
		}
	}
}

// Rules: ACK-4.5, ACK-4.8
func TestALossJoinsTheHistoryOfItsOwnSubscription(t *testing.T) {
	stored := History{
		{Subscription: "a", Number: 1, Round: 1, RoundEnded: true, Attempt: 1, At: 5, Kind: FailedWithError, Owner: "v", Error: "no"},
		{Subscription: "b", Number: 1, Round: 1, Attempt: 1, At: 6, Kind: Postponed},
	}
	before := slices.Clone(stored)
	got, err := json.Marshal(stored.WithLoss(Lease{Subscription: "a", Owner: "w", Until: 9, Attempts: 1}, 10))
	const want = `[{"subscription":"a","number":1,"round":1,"round_ended":true,"attempt":1,"at":5,"worker":"v","kind":"error","error":"no"},` +
		`{"subscription":"a","number":2,"round":2,"attempt":1,"at":9,"worker":"w","kind":"lost","error":"the lease ended without a result"},` +
		`{"subscription":"b","number":1,"round":1,"attempt":1,"at":6,"worker":"","kind":"postponed","error":""}]`
	if err != nil || string(got) != want || !slices.Equal(stored, before) {
		t.Errorf("got %s and %v from %+v, want %s", got, err, stored, want)
	}
}

// Rules: ACK-4.7
func TestAJobIsPostponedOnlyUntilItsNextLease(t *testing.T) {
	for name, row := range map[string]struct {
		events string
		lease  Lease
		want   bool
	}{
		"it waits":               {events: "ep", lease: Lease{Attempts: 1}, want: true},
		"it has failed since":    {events: "pe", lease: Lease{Attempts: 1}},
		"somebody has leased it": {events: "ep", lease: Lease{Owner: "w", Attempts: 1}},
		"it has used an attempt": {events: "ep", lease: Lease{Attempts: 2}},
		"it has started afresh":  {events: "p "},
	} {
		if _, got := History(historyOf(t, row.events)).Postponement(row.lease); got != row.want {
			t.Errorf("%s: got %t", name, got)
		}
	}
}
