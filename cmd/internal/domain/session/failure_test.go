package session

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/tundish-go/tundish/domain/inbox"
)

// Rules: WAKE-10.2, WAKE-10.3, SEE-3.3
func TestAFailedTurnHoldsMailOrNeedsTheUser(t *testing.T) {
	at := time.Unix(1_800_000_000, 0)
	apiError, login := Failure{At: at, Code: "overloaded"}, Failure{At: at, Login: true}
	limit := Failure{At: at, Limit: true, Reset: at.Add(time.Hour)}
	mail := func(repeats int) TurnMail { return TurnMail{Delivered: at.Add(-time.Second), Repeats: repeats} }
	for name, c := range map[string]struct {
		failure     Failure
		mail        TurnMail
		after       time.Duration
		resumed     bool
		endedWell   bool
		hold, stops Reason
	}{
		"an error without mail":       {failure: apiError, stops: APIError},
		"before the first repeat":     {failure: apiError, mail: mail(0), after: 19 * time.Second, hold: AwaitsRepeat},
		"the first repeat":            {failure: apiError, mail: mail(0), after: 20 * time.Second},
		"a repeat that does not come": {failure: apiError, mail: mail(0), after: 80 * time.Second, stops: APIError},
		"just after a repeat":         {failure: apiError, mail: TurnMail{Delivered: at.Add(20 * time.Second), Repeats: 1}, after: 21 * time.Second},
		"a turn has ended well since": {failure: apiError, endedWell: true},
		"before the last repeat":      {failure: apiError, mail: mail(2), after: 9 * time.Minute, hold: AwaitsRepeat},
		"after the last repeat":       {failure: apiError, mail: mail(3), after: Week, hold: APIError, stops: APIError},
		"resumed after that":          {failure: apiError, mail: mail(3), resumed: true},
		"a refused login":             {failure: login, mail: mail(0), after: Week, hold: LoginRefused, stops: LoginRefused},
		"a login without mail":        {failure: login, hold: LoginRefused, stops: LoginRefused},
		"resumed after a login":       {failure: login, mail: mail(0), resumed: true},
		"a limit without a reset":     {failure: Failure{At: at, Limit: true}, after: Week, hold: NoCredit, stops: NoCredit},
		"resumed within a limit":      {failure: limit, resumed: true, hold: UsageLimit, stops: UsageLimit},
		"after the reset":             {failure: limit, mail: mail(2), after: 2 * time.Hour},
		"a reset that was past":       {failure: Failure{At: at, Limit: true, Reset: at.Add(-time.Hour)}, mail: mail(0), hold: AwaitsRepeat},
		"the fourth limit in a row":   {failure: limit, mail: mail(3), after: 2 * time.Hour, hold: APIError, stops: APIError},
	} {
		f := Facts{Session: &Session{}, Now: at.Add(c.after), Failure: c.failure, TurnMail: c.mail, Waiter: Waiter{Runs: true}}
		if c.endedWell {
			f.Session.Key, f.Session.WorkedAt = "1", at.UnixMicro()+1
		}
		if c.resumed {
			f.Session.ShownAt = at.UnixMicro() + 1
		}
		if hold, stops := WakeBlockerFor(f, inbox.Subscription{Name: "mail:a"}).Reason, Stoppage(f).Reason; hold != c.hold || stops != c.stops {
			t.Errorf("%s: mail waits for %q and the user hears of %q; want %q and %q", name, hold, stops, c.hold, c.stops)
		}
	}
}

// Rules: WAKE-10.2, SEE-3.3
func TestFailuresInARowCostFewTurnsAndEndWithTheUser(t *testing.T) {
	dice := rand.New(rand.NewPCG(49, 2))
	for range 200 {
		f, turns := Facts{Session: &Session{}, Now: time.Unix(1_800_000_000, 0), Waiter: Waiter{Runs: true}}, 0
		for range 500 {
			if WakeBlockerFor(f, inbox.Subscription{Name: "mail:a"}).Reason == "" {
				f.TurnMail, turns = TurnMail{Delivered: f.Now, Repeats: turns}, turns+1
				f.Failure = Failure{At: f.Now, Login: dice.IntN(10) == 0, Limit: dice.IntN(3) == 0}
				if f.Failure.Limit && dice.IntN(4) > 0 {
					f.Failure.Reset = f.Now.Add(time.Duration(dice.IntN(60)-10) * time.Minute)
				}
			}
			f.Now = f.Now.Add(time.Minute)
		}
		if turns > 1+MaxRepeats || Stoppage(f).Reason == "" {
			t.Fatalf("after %d turns, the user hears of %+v: %+v", turns, Stoppage(f), f)
		}
	}
}

// Rules: WAKE-11.1
func TestTheLongestPauseOfASessionHolds(t *testing.T) {
	now := time.Unix(1_800_000_000, 0)
	in := func(hours int) time.Time { return now.Add(time.Duration(hours) * time.Hour) }
	s := &Session{Name: "app.claude", Role: "claude-code"}
	all := Pauses{{"", in(1)}, {"claude-code", in(2)}, {"app.claude", in(3)}, {"blog.claude", in(4)}}
	with := func(pause Pause) Pauses {
		next, _ := all.With(pause)
		return next
	}
	for name, c := range map[string]struct {
		pauses Pauses
		want   time.Time
	}{
		"its own":          {all, in(3)},
		"a shorter one":    {with(Pause{"app.claude", in(1)}), in(3)},
		"a longer one":     {with(Pause{"app.claude", in(5)}), in(5)},
		"that of its role": {all.Without("app.claude"), in(2)},
		"that of all":      {all.Without("app.claude").Without("claude-code"), in(1)},
		"all are lifted":   {all.Without(""), time.Time{}},
		"it has ended":     {Pauses{{"", now}}, time.Time{}},
	} {
		if got := c.pauses.EndFor(s, now); !got.Equal(c.want) {
			t.Errorf("%s: until %v, want %v", name, got, c.want)
		}
	}
}

func TestThePauseBeforeARepeatGrowsToTenMinutes(t *testing.T) {
	failure := Failure{At: time.Unix(1_800_000_000, 0)}
	for repeats, want := range []time.Duration{20 * time.Second, 2 * time.Minute, 10 * time.Minute, 10 * time.Minute} {
		if got := failure.repeatTime(repeats).Sub(failure.At); got != want {
			t.Errorf("after %d repeats: got %v, want %v", repeats, got, want)
		}
	}
}
