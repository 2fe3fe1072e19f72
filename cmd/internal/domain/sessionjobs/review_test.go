package sessionjobs

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/domain/jobs"
)

// leaseLength is that of the subscription in these tests, whose jobs are delivered at the time 1000.
const leaseLength = 60

func work(limit int64) inbox.Subscription {
	return inbox.Subscription{Name: "work", Rules: inbox.Rules{Queue: "todo", Share: inbox.One, Consume: inbox.OnAck, Lease: leaseLength, MaxAttempts: 3, Limit: limit}}
}

func lease(item int64, owner string, attempt, granted, until int64) inbox.Lease {
	return inbox.Lease{Subscription: "work", Item: item, Owner: owner, Attempts: attempt, Granted: granted, Until: until}
}

func granted(item, attempt int64) inbox.Lease { return lease(item, "ann", attempt, 1000, 1060) }

func leased(l inbox.Lease) jobs.Claim { return jobs.Claim{Rules: work(1).Rules, Lease: &l} }

func ackedBy(owner string, at int64) jobs.Claim {
	return jobs.Claim{Rules: work(1).Rules, Ack: &inbox.Ack{Owner: owner, At: at}}
}

func holding(leases ...inbox.Lease) Worker { return Worker{}.Take(leases) }

// Rules: JOB-3.3, JOB-3.6
func TestWhatHasBecomeOfAJob(t *testing.T) {
	parked := func(until int64) jobs.Claim {
		l := lease(1, "ann", 1, 1000, until)
		l.Parked = true
		return leased(l)
	}
	unshared := leased(granted(1, 1))
	unshared.Rules.Share = inbox.All
	for name, c := range map[string]struct {
		claim jobs.Claim
		want  outcome
	}{
		"its lease is as it was":           {leased(granted(1, 1)), stillHeld},
		"it was extended":                  {leased(lease(1, "ann", 1, 1100, 5000)), stillHeld},
		"the agent has acked it":           {ackedBy("ann", 1010), acked},
		"late":                             {ackedBy("ann", 2000), acked},
		"it was nacked":                    {leased(lease(1, "", 1, 1010, 1010)), nacked},
		"and another has taken it":         {leased(lease(1, "bob", 2, 1011, 1071)), nacked},
		"and has acked it":                 {ackedBy("bob", 1059), nacked},
		"its last attempt was nacked":      {parked(1010), nacked},
		"its last lease has run out":       {parked(1060), lost},
		"another has taken it since":       {leased(lease(1, "bob", 2, 1060, 1120)), lost},
		"under the same role":              {leased(lease(1, "ann", 2, 1060, 1120)), lost},
		"another has it after an unpark":   {leased(lease(1, "bob", 1, 1200, 1260)), lost},
		"another has acked it since":       {ackedBy("bob", 1060), lost},
		"it was purged":                    {jobs.Claim{Rules: work(1).Rules}, removed},
		"the subscription leases no more":  {unshared, removed},
		"the subscription has been purged": {jobs.Claim{}, removed},
	} {
		if got := holding(granted(1, 1)).Held[0].outcomeOf(c.claim); got != c.want {
			t.Errorf("%s: the outcome is %d, want %d", name, got, c.want)
		}
	}
}

// Rules: JOB-2.1, JOB-2.3, JOB-3.1, JOB-3.2, JOB-3.3
func TestTheStateOfASessionDecidesAboutItsLease(t *testing.T) {
	const gone Stage = "gone"
	own := granted(1, 1)
	for name, c := range map[string]struct {
		stage     Stage
		lease     inbox.Lease
		state     State
		now       int64
		wantStage Stage
		want      []inbox.Lease
	}{
		"a third has passed":         {InHand, own, AtWork, 1020, InHand, nil},
		"more than that":             {InHand, own, AtWork, 1021, InHand, []inbox.Lease{lease(1, "ann", 1, 1021, 1081)}},
		"after a nudge":              {WasNudged, own, AtWork, 1021, WasNudged, []inbox.Lease{lease(1, "ann", 1, 1021, 1081)}},
		"it was extended":            {InHand, lease(1, "ann", 1, 1010, 5000), AtWork, 1100, InHand, nil},
		"it has ended in a sleep":    {InHand, own, AtWork, 9000, InHand, []inbox.Lease{lease(1, "ann", 1, 9000, 9060)}},
		"the clock was set back":     {InHand, own, AtWork, 500, InHand, []inbox.Lease{lease(1, "ann", 1, 500, 560)}},
		"the first rest":             {InHand, own, AtRest, 1030, NeedsNudge, nil},
		"the nudge is on its way":    {NeedsNudge, own, AtRest, 1030, NeedsNudge, nil},
		"the second rest":            {WasNudged, own, AtRest, 1030, IsLeftBehind, nil},
		"other work after that":      {IsLeftBehind, own, AtWork, 1059, IsLeftBehind, nil},
		"until the lease has ended":  {IsLeftBehind, own, AtWork, 1060, gone, nil},
		"the user has interrupted":   {InHand, own, Interrupted, 1030, InHand, nil},
		"and has not come back":      {InHand, own, Interrupted, 1060, gone, nil},
		"the session has quit":       {InHand, own, Unable, 1030, gone, []inbox.Lease{lease(1, "", 0, 1030, 1030)}},
		"an unattended run has quit": {InHand, own, Ended, 1030, gone, []inbox.Lease{lease(1, "ann", 1, 1030, 1030)}},
		"another has the job":        {InHand, lease(1, "bob", 2, 1060, 1120), Unable, 1070, gone, nil},
	} {
		before := holding(own).withStage(InHand, c.stage)
		after, changed := before.Review([]jobs.Claim{leased(c.lease)}, c.state, c.now)
		stage := gone
		if len(after.Held) == 1 {
			stage = after.Held[0].Stage
		}
		if stage != c.wantStage || (stage == gone) != (len(after.Gone) == 1) || !cmp.Equal(changed, c.want) {
			t.Errorf("%s: got %+v and the leases %+v", name, after, changed)
		}
		if before.Held[0].Stage != c.stage || before.Held[0].Until != own.Until {
			t.Errorf("%s: the old value has become %+v", name, before)
		}
	}
}

// Rules: JOB-2.1, JOB-2.3
func TestRenewalsKeepEveryLeaseWithAtMostThreeWritesInItsLength(t *testing.T) {
	for seed := range uint64(200) {
		random := rand.New(rand.NewPCG(seed, 0))
		rules := work(0).Rules
		rules.Lease = 6 + random.Int64N(100)
		var worker Worker
		var stored []inbox.Lease
		var writes []int64
		for now := int64(1000); now < 1500; now += 1 + random.Int64N(2) {
			if len(stored) < 3 && random.IntN(20) == 0 {
				stored = append(stored, lease(int64(len(stored)), "ann", 1, now, now+rules.Lease))
				worker = worker.Take(stored[len(stored)-1:])
			}
			if len(stored) > 0 && random.IntN(100) == 0 { // the agent extends a lease
				stored[0].Until += 200
			}
			var claims []jobs.Claim
			for _, l := range stored {
				if claims = append(claims, jobs.Claim{Rules: rules, Lease: &l}); !l.Live(now) {
					t.Fatalf("seed %d: at %d, %+v has ended", seed, now, l)
				}
			}
			var changed []inbox.Lease
			if worker, changed = worker.Review(claims, AtWork, now); len(changed) > 0 {
				writes = append(writes, now)
			}
			for _, l := range changed {
				if l.Until < stored[l.Item].Until {
					t.Fatalf("seed %d: %+v shortens %+v", seed, l, stored[l.Item])
				}
				stored[l.Item] = l
			}
			if n := len(writes); n > 3 && writes[n-1]-writes[n-4] <= rules.Lease {
				t.Fatalf("seed %d: leases of %d seconds were written at %v", seed, rules.Lease, writes[n-4:])
			}
		}
	}
}

// Rules: JOB-3.4
func TestThreeFailedFirstAttemptsInARowBarAnAgent(t *testing.T) {
	type step func(Worker) Worker
	ending := func(attempt int64, claim jobs.Claim, state State) step {
		return func(w Worker) Worker {
			w, _ = w.Take([]inbox.Lease{granted(1, attempt)}).Review([]jobs.Claim{claim}, state, 1070)
			return w
		}
	}
	nack := ending(1, leased(lease(1, "", 1, 1010, 1010)), AtWork)
	loss := ending(1, leased(granted(1, 1)), AtRest)
	ack := ending(1, ackedBy("ann", 1010), AtWork)
	retry := ending(2, leased(lease(1, "", 2, 1010, 1010)), AtWork)
	limit := ending(1, leased(granted(1, 1)), Unable)
	purge := ending(1, jobs.Claim{}, AtWork)
	three := []inbox.Lease{granted(1, 1), granted(2, 1), lease(3, "ann", 1, 1020, 1080)}
	lossOfThree := func(w Worker) Worker {
		w, _ = w.Take(three).Review([]jobs.Claim{leased(three[0]), leased(three[1]), leased(three[2])}, AtRest, 1070)
		w, _ = w.Review([]jobs.Claim{leased(three[2])}, AtRest, 1080)
		return w
	}
	nacksAndAnAck := func(w Worker) Worker {
		givenBack := leased(lease(1, "", 1, 1010, 1010))
		w, _ = w.Take(append(three, granted(4, 1))).Review([]jobs.Claim{ackedBy("ann", 1020), givenBack, givenBack, givenBack}, AtWork, 1020)
		return w
	}
	nacksBeforeAnAck := func(w Worker) Worker {
		givenBack := leased(lease(1, "", 1, 1010, 1010))
		w, _ = w.Take(append(three, granted(4, 1))).Review([]jobs.Claim{givenBack, givenBack, givenBack, leased(granted(4, 1))}, AtWork, 1020)
		if !w.IsFull(work(5)) {
			t.Error("it gets more jobs before that ack")
		}
		w, _ = w.Review([]jobs.Claim{ackedBy("ann", 1021)}, AtWork, 1021)
		return w
	}
	for name, c := range map[string]struct {
		steps []step
		want  bool
	}{
		"two nacks":                    {[]step{nack, nack}, false},
		"three":                        {[]step{nack, nack, nack}, true},
		"nacks and losses":             {[]step{loss, nack, loss}, true},
		"an ack between":               {[]step{nack, nack, ack, nack}, false},
		"an ack afterwards":            {[]step{nack, nack, nack, ack}, true},
		"an ack in the same tool call": {[]step{nacksAndAnAck}, false},
		"an ack of the same batch":     {[]step{nacksBeforeAnAck}, false},
		"later attempts":               {[]step{nack, nack, retry, retry, retry}, false},
		"those do not reset the count": {[]step{nack, nack, retry, nack}, true},
		"usage limits":                 {[]step{limit, limit, limit}, false},
		"purged jobs":                  {[]step{purge, purge, purge}, false},
		"three jobs lost together":     {[]step{nack, lossOfThree}, false},
		"which count once":             {[]step{nack, nack, lossOfThree}, true},
		"the user writes":              {[]step{nack, nack, nack, Worker.AfterUser}, false},
		"which resets the count":       {[]step{nack, nack, nack, Worker.AfterUser, nack, nack}, false},
		"other mail lifts nothing":     {[]step{nack, nack, nack, Worker.AfterSequel}, true},
	} {
		var worker Worker
		for _, step := range c.steps {
			worker = step(worker)
		}
		if got := worker.AllowanceFor(work(1), 2000).IsFull; got != c.want {
			t.Errorf("%s: it is barred: %t, as %+v", name, got, worker)
		}
	}
}

// Rules: JOB-3.4
func TestAnAgentThatLosesEveryJobMakesAtMostTwoDeadLetters(t *testing.T) {
	for _, limit := range []int64{0, 1, 2, 5} {
		var worker Worker
		sub, attempts := work(limit), make([]int64, 30)
		for now := int64(1000); worker.BarredAt == 0; now += leaseLength {
			allowance := worker.AllowanceFor(sub, now)
			var claims []jobs.Claim
			for item := range int64(len(attempts)) {
				hasRoom := allowance.Limit == 0 || int64(len(claims)) < allowance.Limit
				if hasRoom && attempts[item] < sub.Rules.MaxAttempts && !slices.Contains(allowance.Declined, item) {
					attempts[item]++
					claims = append(claims, leased(lease(item, "ann", attempts[item], now, now+leaseLength)))
					worker = worker.Take([]inbox.Lease{*claims[len(claims)-1].Lease})
				}
			}
			worker, _ = worker.Review(claims, AtRest, now+leaseLength)
			if slices.Max(attempts[MaxFailures-1:]) >= sub.Rules.MaxAttempts {
				t.Fatalf("with the limit %d, the attempts are %v", limit, attempts)
			}
		}
	}
}

// Rules: JOB-3.5
func TestAFailedJobReturnsAfterTheLengthOfALease(t *testing.T) {
	if loser, _ := holding(granted(1, 1)).Review([]jobs.Claim{leased(granted(1, 1))}, AtRest, 1060); len(loser.AllowanceFor(work(1), 1119).Declined) != 1 {
		t.Errorf("a lost job would return at once: %+v", loser)
	}
	worker, _ := holding(granted(1, 1)).Review([]jobs.Claim{leased(lease(1, "", 1, 1010, 1010))}, AtWork, 1010)
	other := work(1)
	other.Name = "other"
	got := [][]int64{worker.AllowanceFor(work(1), 1069).Declined, worker.AllowanceFor(work(1), 1070).Declined, worker.AllowanceFor(other, 1069).Declined}
	if diff := cmp.Diff([][]int64{{1}, nil, nil}, got); diff != "" {
		t.Error(diff)
	}
	if later, _ := worker.Review(nil, AtWork, 1070); len(later.Declined) != 0 {
		t.Errorf("%+v is never forgotten", later.Declined)
	}

	deadLetter := lease(1, "ann", 3, 1000, 1010)
	deadLetter.Parked = true
	if worker, _ = holding(granted(1, 3)).Review([]jobs.Claim{leased(deadLetter)}, AtWork, 1010); len(worker.Declined) != 0 {
		t.Errorf("an unparked job would wait: %+v", worker.Declined)
	}
}
