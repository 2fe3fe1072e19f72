package receipts

import (
	"fmt"
	"math/rand/v2"
	"strconv"
	"strings"
	"testing"
	"time"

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
	check("it is only a mention", false, func(f *facts) { f.Form = Mention })
	check("it is in doubt", false, func(f *facts) { f.Cause = InDoubt })
	check("--only lists it", true, func(f *facts) { f.only = []string{"ci"} })
	check("--only leaves it out", false, func(f *facts) { f.only = []string{"other"} })
	check("its turn has failed", true, func(f *facts) { f.Cause, f.IsQuiet = FailedTurn, true })
	check("it went off the screen", true, func(f *facts) { f.Cause, f.IsQuiet = OffScreen, true })
}

// Rules: RCPT-4.3, RCPT-2.3
func TestEachCauseHasItsLimit(t *testing.T) {
	const unlimited = 100
	for cause, want := range map[Cause]int{Interrupted: 5, Dropped: 2, NoTurn: 2, Compacted: 2, FailedTurn: unlimited, OffScreen: unlimited} {
		d, repeats := Delivery{Printing: Printing{Cause: cause}}, 0
		for ; !d.IsExhausted() && repeats < unlimited; repeats++ {
			d = d.Repeated(Printing{Cause: cause})
		}
		if repeats != want || d.DiscreditsTranscript() != (cause == Dropped) || (d.Failures > 0) != (cause == FailedTurn) {
			t.Errorf("%s: %d repeats, want %d; then it is %+v", cause, repeats, want, d)
		}
	}
}

// causes describes the deliveries by their items, forms and causes.
func causes(mail Mail) string {
	var all []string
	for _, d := range mail {
		all = append(all, fmt.Sprint(d.Items, d.Form, ":", d.Cause))
	}
	return strings.Join(all, " ")
}

// saved returns the delivery of one item, at the second of its id.
func saved(item int64, printing Printing) Delivery {
	printing.At = time.Unix(item, 0)
	return Delivery{Content: Content{Items: []int64{item}, Subscriptions: []string{"ci"}, Through: item}, Printing: printing}
}

func showsNothing(Printing) Evidence { return Evidence{} }

func failureAt(second int64) func() time.Time {
	return func() time.Time { return time.Unix(second, 0) }
}

// Rules: WAKE-10.2
func TestAFailedTurnAsksOnceToGoOn(t *testing.T) {
	mail := Mail{
		saved(1, Printing{IsReceived: true}),
		saved(2, Printing{IsReceived: true, MayFail: true}),
		saved(4, Printing{Cause: Interrupted, MayFail: true}),
	}

	check := table.Of(t, int64(4), func(second int64) string {
		atRest := Moment{Occasion: AtRest}
		return causes(mail.After(atRest, showsNothing, failureAt(second)).After(atRest, showsNothing, failureAt(second)).Pruned())
	})
	check("the error follows the mail", "[4]:failed turn [2]go on:failed turn", nil)
	check("mail has come since", "[2]: [4]:interrupted", func(second *int64) { *second = 3 })

	if got := causes(mail[2:].afterFailure()); got != "[4]:failed turn" {
		t.Errorf("if the turn has only lost mail, it is %q", got)
	}
	if got := causes(mail[:2].afterFailure().After(Moment{Occasion: AtTurnEnd}, showsNothing, nil).Pruned()); got != "" {
		t.Errorf("after a good turn, there is still %q", got)
	}
}

// Rules: WAKE-10.2
func TestALaterErrorConcernsOnlyATurnThatNobodyHasReplaced(t *testing.T) {
	own := hearing{d: saved(1, Printing{Turn: "first", IsReceived: true}), m: Moment{Occasion: AtPrompt, Turn: "first"}}

	check := table.Of(t, own, func(h hearing) bool { return h.d.hasGivenWay(h.m) })
	check("a task reports during the turn", false, nil)
	check("the user types during the turn", true, func(h *hearing) { h.m.IsTyped = true })
	check("another turn begins", true, func(h *hearing) { h.m.Turn = "second" })
	check("the turn ends well", true, func(h *hearing) { h.m.Occasion = AtTurnEnd })
	check("the session rests", false, func(h *hearing) { h.at(AtRest) })
	check("its own wake-up begins", false, func(h *hearing) { h.d.AwaitsTurn, h.m.IsWakeUp, h.m.IsTyped = true, true, true })
	check("its wake-up waits behind a task", false, func(h *hearing) { h.d.AwaitsTurn, h.m.Turn = true, "second" })
	check("the first prompt follows the start", false, func(h *hearing) { h.d.Turn, h.d.IsReceived, h.m.IsTyped = "", false, true })
}

// Rules: SES-7.2, RCPT-4.1, WAKE-10.4
func TestWhatPassesToTheNextConversation(t *testing.T) {
	unseen := Printing{IsReceived: true, MayBeUnseen: true}
	mail := Mail{
		saved(1, unseen),
		saved(2, unseen),
		saved(3, Printing{IsReceived: true, MayFail: true}),
		saved(4, Printing{Cause: Interrupted, MayBeUnseen: true}),
		saved(5, Printing{Cause: NoTurn, AwaitsTurn: true}),
		saved(6, Printing{Turn: "running"}),
		saved(7, Printing{IsReceived: true, Place: Unread}),
		{Content: Content{IsAboutJobs: true, Form: GoOn}, Printing: Printing{Cause: FailedTurn}},
	}

	passing, staying := mail.AfterSwitch(Switch{OpenedAt: time.Unix(2, 0)}).Bequeath()
	if got := causes(passing) + " / " + causes(staying); got != "[2]:off screen [4]:interrupted [5]: [7]: / [6]:" {
		t.Errorf("after a switch, it is %q", got)
	}
	if passing, _ = mail.Bequeath(); causes(passing) != "[4]:interrupted [5]:no turn [7]:" {
		t.Errorf("after the host has ended, it is %q", causes(passing))
	}
	if got := causes(mail[:2].After(Moment{Occasion: AtPrompt, IsTyped: true}, nil, nil).Pruned()); got != "" {
		t.Errorf("after a typed prompt, there is still %q", got)
	}
}

// Rules: RCPT-4.1
func TestOnlyLostMailOfAPullBelongsInTheInbox(t *testing.T) {
	check := table.Of(t, saved(1, Printing{Cause: Interrupted}), Delivery.BelongsInInbox)
	check("it is lost", true, nil)
	check("it was lost with a failed turn", true, func(d *Delivery) { d.Cause = FailedTurn })
	check("it is in doubt", false, func(d *Delivery) { d.Cause = InDoubt })
	check("it was answered off the screen", false, func(d *Delivery) { d.Cause = OffScreen })
	check("its copy is lost", false, func(d *Delivery) { d.Form = Answered })
	check("an earlier release has saved it", false, func(d *Delivery) { d.Through = 0 })
	check("later mail has overtaken it", false, func(d *Delivery) { d.Place = Overtaken })
	check("it has come too often", false, func(d *Delivery) { d.Losses = MaxLosses })
}

func TestPruningSparesAllMailThatTheConversationMayLack(t *testing.T) {
	mail := Mail{saved(1, Printing{})}
	for i := range int64(2 * maxReceived) {
		mail = append(mail, saved(2+i, Printing{IsReceived: true, MayFail: true})).Pruned()
	}
	if len(mail) != 1+maxReceived || mail[0].Items[0] != 1 || mail[1].Items[0] != 2+maxReceived {
		t.Errorf("there is still %s", causes(mail))
	}
}

// Rules: RCPT-1.2, RCPT-4.3
func TestANewPullTakesOverItsItems(t *testing.T) {
	older := saved(7, Printing{Cause: Dropped})
	older.Items = []int64{7, 8}

	check := table.Of(t, older, func(older Delivery) string {
		all, repeated := Mail{older}.WithPulled(Mail{saved(7, Printing{})})
		return fmt.Sprint(causes(all), " / ", causes(repeated), " / ", all[len(all)-1].Drops)
	})
	check("it has a part of lost mail", "[8]:dropped [7]: / [7]:dropped / 1", nil)
	check("it has all of that", "[7]: / [7]:dropped / 1", func(d *Delivery) { d.Items = []int64{7} })
	check("the older pull has not committed", "[8]: [7]: /  / 0", func(d *Delivery) { d.Cause = "" })
	check("another subscription had the item", "[7 8]:dropped [7]: /  / 0", func(d *Delivery) { d.Subscriptions = []string{"all"} })

	withNewer := saved(12, Printing{})
	withNewer.Items = []int64{7, 8, 12}
	if all, _ := (Mail{older}).WithPulled(Mail{withNewer}); causes(all) != "[7 8]: [12]:" || all[0].Through != 11 || all[1].Drops != 0 {
		t.Errorf("with a newer item, it is %+v", all)
	}
}

// Whatever a host's hooks and transcript say, in any order, mail comes a limited number of times, and is named once more.
// Rules: RCPT-6.3
func TestNoWitnessMakesMailRepeatWithoutEnd(t *testing.T) {
	for seed := range uint64(2000) {
		random := rand.New(rand.NewPCG(seed, 0))
		maybe := func() bool { return random.IntN(2) == 0 }
		rarely := func() bool { return random.IntN(20) == 0 }
		examine := func(Printing) Evidence {
			return Evidence{
				IsFound: maybe(), IsAbsent: random.IntN(20) > 0, IsWhole: !rarely(), IsRolledBack: rarely(), IsKept: rarely(), IsOnLastBranch: maybe(),
				IsSummarized: rarely(), HasEnded: maybe(), WasInterrupted: maybe(),
			}
		}

		d, repeats, wakeUps := saved(1, Printing{}), 0, 0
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
		if repeats > MaxLosses+1 || wakeUps > MaxDrops {
			t.Fatalf("seed %d: %d repeats, of which %d may wake", seed, repeats, wakeUps)
		}
	}
}

// Rules: RCPT-4.8
func TestASeekForgetsTheItemsThatItPasses(t *testing.T) {
	type facts struct {
		saved Delivery
		seek  Seek
	}
	passed := facts{
		saved: Delivery{Content: Content{Items: []int64{3, 4}, Subscriptions: []string{"news"}, Subscriber: "a"}},
		seek:  Seek{Subscription: "news", Subscriber: "a", Position: 4},
	}

	check := table.Of(t, passed, func(f facts) int { return len(Mail{f.saved}.AfterSeek(f.seek).Items()) })
	check("it passes both", 0, nil)
	check("it passes one", 1, func(f *facts) { f.seek.Position = 3 })
	check("it moves another subscription", 2, func(f *facts) { f.seek.Subscription = "other" })
	check("it moves another subscriber", 2, func(f *facts) { f.seek.Subscriber = "b" })
	check("that one shares the position", 0, func(f *facts) { f.seek.Subscriber, f.seek.IsShared = "b", true })
	check("they are jobs", 2, func(f *facts) { f.saved.IsAboutJobs = true })
	check("they were received", 2, func(f *facts) { f.saved.IsReceived = true })
}
