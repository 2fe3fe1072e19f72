package receipts

import (
	"math/rand/v2"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/test/table"
)

// Rules: RCPT-4.2
func TestOnlyMailThatNobodyHasStoppedMayWake(t *testing.T) {
	type facts struct {
		Delivery
		only []string
	}
	dropped := Delivery{Content: Content{Subscriptions: []string{"ci"}}, Printing: Printing{Cause: Dropped}}

	check := table.Of(t, facts{Delivery: dropped}, func(f facts) bool { return f.Wakes(f.only) })
	check("its turn has gone on without it", true, nil)
	check("it is not due", false, func(f *facts) { f.Cause = "" })
	check("the user has pressed Esc", false, func(f *facts) { f.Cause = Interrupted })
	check("its wake-up was lost", true, func(f *facts) { f.Cause = NoTurn })
	check("it was summarized in a turn that went on", true, func(f *facts) { f.Cause, f.WentOn = Compacted, true })
	check("it was summarized at rest", false, func(f *facts) { f.Cause = Compacted })
	check("it wakes nobody", false, func(f *facts) { f.IsQuiet = true })
	check("--only lists it", true, func(f *facts) { f.only = []string{"ci"} })
	check("--only leaves it out", false, func(f *facts) { f.only = []string{"other"} })
	check("its turn has failed", true, func(f *facts) { f.Cause, f.IsQuiet = FailedTurn, true })
	check("it went off the screen", true, func(f *facts) { f.Cause, f.IsQuiet = OffScreen, true })
}

// Rules: RCPT-4.3, RCPT-2.3
func TestEachCauseHasItsLimit(t *testing.T) {
	const unlimited = 100
	for cause, want := range map[Cause]int{Interrupted: 5, Dropped: 2, NoTurn: 2, Compacted: 2, FailedTurn: unlimited, OffScreen: unlimited} {
		d, repeats := Delivery{}.lost(cause), 0
		for ; !d.IsExhausted() && repeats < unlimited; repeats++ {
			d = d.Repeated(Printing{}).lost(cause)
		}
		if repeats != want || d.DiscreditsTranscript() != (cause == Dropped) || (d.Failures > 0) != (cause == FailedTurn) {
			t.Errorf("%s: %d repeats, want %d; then it is %+v", cause, repeats, want, d)
		}
	}
}

// causes describes the deliveries by their texts and causes.
func causes(mail Mail) string {
	var all []string
	for _, d := range mail {
		all = append(all, d.Text+":"+string(d.Cause))
	}
	return strings.Join(all, " ")
}

func saved(text string, second int64, printing Printing) Delivery {
	printing.At = time.Unix(second, 0)
	return Delivery{Content: Content{Text: text}, Printing: printing}
}

// Rules: WAKE-10.2
func TestAFailureRepeatsAllMailSinceTheLastGoodTurn(t *testing.T) {
	inTurn := Printing{IsReceived: true, MayFail: true}
	mail := Mail{saved("old", 1, Printing{IsReceived: true}), saved("a", 2, inTurn), saved("b", 4, inTurn)}

	check := table.Of(t, time.Unix(4, 0), func(at time.Time) string { return causes(mail.AfterFailure(at).AfterFailure(at)) })
	check("it follows the mail", "old: a:failed turn b:failed turn :failed turn", nil)
	check("mail has come since", "old: a: b:", func(at *time.Time) { *at = time.Unix(3, 0) })
	check("there is none", "old: a: b:", func(at *time.Time) { *at = time.Time{} })

	ended := mail.After(Moment{Occasion: AtTurnEnd}, nil)
	if after := ended.AfterFailure(time.Unix(5, 0)).Pruned(100); len(after) != 0 {
		t.Errorf("after a good turn, there is still %q", causes(after))
	}
}

// Rules: SES-7.2, RCPT-4.1
func TestWhatPassesToTheNextConversation(t *testing.T) {
	unseen := Printing{IsReceived: true, MayBeUnseen: true}
	mail := Mail{
		saved("seen", 1, unseen),
		saved("unseen", 2, unseen),
		saved("typed", 3, Printing{IsReceived: true, MayFail: true}),
		saved("failed", 3, Printing{Cause: FailedTurn, MayBeUnseen: true}),
		saved("lost", 3, Printing{Cause: Interrupted}),
		saved("queued", 3, Printing{Cause: NoTurn, AwaitsTurn: true}),
		{Content: Content{IsAboutJobs: true}, Printing: Printing{Cause: Interrupted}},
	}

	switched := mail.AfterSwitch(Switch{OpenedAt: time.Unix(2, 0)}).ForNextConversation()
	if got := causes(switched); got != "unseen:off screen failed:failed turn lost:interrupted queued:" {
		t.Errorf("after a switch, it is %q", got)
	}
	if got := causes(mail.ForNextConversation()); got != "failed:failed turn lost:interrupted queued:no turn" {
		t.Errorf("after the host has ended, it is %q", got)
	}
	if got := causes(mail[:2].After(Moment{Occasion: AtPrompt, IsTyped: true}, nil).Pruned(100)); got != "" {
		t.Errorf("after a typed prompt, there is still %q", got)
	}
}

func TestPruningSparesAllMailThatTheConversationMayLack(t *testing.T) {
	inTurn := Printing{IsReceived: true, MayFail: true}
	mail := Mail{saved("open", 1, Printing{MayFail: true}), saved("older", 2, inTurn), saved("fits", 3, inTurn), saved("newest", 4, inTurn)}
	for maxBytes, want := range map[int]string{10: "open: fits: newest:", 1: "open: newest:"} {
		if got := causes(mail.Pruned(maxBytes)); got != want {
			t.Errorf("%d bytes leave %q, want %q", maxBytes, got, want)
		}
	}

	var unseen Mail
	for i := range int64(2 * inbox.MaxWakes) {
		unseen = append(unseen, saved("", i, Printing{IsReceived: true, MayBeUnseen: true})).Pruned(100)
	}
	if len(unseen) != inbox.MaxWakes || unseen[0].At.Unix() != inbox.MaxWakes {
		t.Errorf("%d are left, from %d on", len(unseen), unseen[0].At.Unix())
	}
}

// Rules: RCPT-1.2
func TestMailThatTheInboxStillOffersIsNotRepeated(t *testing.T) {
	plan := inbox.Plan{Batches: []inbox.Batch{{Subscription: inbox.Subscription{Name: "ci"}, Items: []int64{7, 8}}}}
	check := table.Of(t, Offer{Subscription: "ci", Item: 7}, func(uncommitted Offer) int {
		return len(Mail{{Printing: Printing{Uncommitted: uncommitted}}}.WithoutOffered(plan))
	})
	check("its pull has failed", 0, nil)
	check("its pull has committed", 1, func(o *Offer) { *o = Offer{} })
	check("the item is gone", 1, func(o *Offer) { o.Item = 6 })
	check("another subscription offers it", 1, func(o *Offer) { o.Subscription = "all" })
}

// Whatever a host's hooks and transcript say, in any order, mail comes a limited number of times.
// Rules: RCPT-6.3
func TestNoWitnessMakesMailRepeatWithoutEnd(t *testing.T) {
	for seed := range uint64(2000) {
		random := rand.New(rand.NewPCG(seed, 0))
		maybe := func() bool { return random.IntN(2) == 0 }
		rarely := func() bool { return random.IntN(20) == 0 }
		examine := func(Printing) Evidence {
			return Evidence{
				IsFound: maybe(), IsAbsent: random.IntN(20) > 0, IsCutOff: rarely(), IsKept: rarely(), IsOnLastBranch: maybe(),
				IsSummarized: rarely(), HasEnded: maybe(), WasInterrupted: maybe(),
			}
		}

		d, repeats, wakeUps := Delivery{}, 0, 0
		for step := range int64(200) {
			m := Moment{Occasion: Occasion(random.IntN(int(AfterLeaving) + 1)), Now: time.Unix(10*step, 0), IsWakeUp: maybe()}
			if m.isInTurn() {
				m.Turn = strconv.Itoa(random.IntN(3))
			}
			wasReceived := d.IsReceived
			if d = d.After(m, examine); wasReceived && d.Cause != "" {
				t.Fatalf("seed %d: received mail is lost again: %+v", seed, d)
			}
			if d.Cause == "" || d.IsExhausted() {
				continue
			}

			repeats++
			if d.Wakes(nil) {
				wakeUps++
			}
			d = d.Repeated(Printing{At: m.Now, Turn: m.Turn, AwaitsTurn: m.Occasion == AtRest})
		}
		if repeats > MaxLosses || wakeUps > MaxDrops {
			t.Fatalf("seed %d: %d repeats, of which %d may wake", seed, repeats, wakeUps)
		}
	}
}
