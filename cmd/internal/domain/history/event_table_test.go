package history

import (
	"strings"
	"testing"
	"time"

	"github.com/tundish-go/tundish/internal/test/table"
)

func TestEachKindOfEventIsClassified(t *testing.T) {
	type class struct{ aboutBranch, state, trouble bool }
	row := table.Of(t, Event{Kind: Checks, Reason: checksFailed}, func(e Event) class { return class{e.Kind.IsAboutBranch(), e.Kind.IsState(), e.IsTrouble()} })
	row("a red build", class{aboutBranch: true, trouble: true}, nil)
	row("a green build", class{aboutBranch: true}, func(e *Event) { e.Reason = checksPassed })
	row("a review", class{aboutBranch: true}, func(e *Event) { e.Kind = Review })
	row("news", class{aboutBranch: true}, func(e *Event) { e.Kind = News })
	row("held mail", class{state: true}, func(e *Event) { e.Kind = Held })
	row("a failed turn", class{state: true, trouble: true}, func(e *Event) { e.Kind = TurnFailed })
	row("a failed process", class{state: true, trouble: true}, func(e *Event) { e.Kind = Failed })
}

func TestOnlyTheSameLastingConditionIsARepeat(t *testing.T) {
	held := Event{Kind: Held, Agent: "a", Items: []int64{1}, Reason: heldBusy}
	row := table.Of(t, held, held.Repeats)
	row("the same", true, nil)
	row("another kind", false, func(e *Event) { e.Kind = Failed })
	row("another agent", false, func(e *Event) { e.Agent = "b" })
	row("other mail", false, func(e *Event) { e.Items = []int64{2} })
	row("another reason", false, func(e *Event) { e.Reason = heldBatched })
	row("another detail", false, func(e *Event) { e.Detail = "overloaded" })
	row("another end", false, func(e *Event) { e.Until = time.Unix(100, 0) })
	if woken := (Event{Kind: Woken}); woken.Repeats(woken) {
		t.Error("a second wake-up counts as a repeat")
	}
}

// Rules: LOG-1.4
func TestAWakeUpAbsorbsOnlyItsOwnEffects(t *testing.T) {
	type pair struct{ first, second Event }
	isAbsorbed := func(p pair) bool { return len(Condense([]Entry{{Event: p.first}, {Event: p.second}})) == 1 }
	woken := Event{Kind: Woken, Reason: WithNotice, Items: []int64{1}}

	row := table.Of(t, pair{woken, Event{Kind: Held, Reason: heldBusy, Items: woken.Items}}, isAbsorbed)
	row("its mail is held", true, nil)
	row("much later", false, func(p *pair) { p.second.At = p.first.At.Add(noticeDelay) })
	row("a hold without mail", false, func(p *pair) { p.first.Items, p.second.Items = nil, nil })
	row("there was no wake-up", false, func(p *pair) { p.first.Kind = Message })

	row = table.Of(t, pair{woken, Event{Kind: Delivered, Reason: WithNotice, Items: woken.Items}}, isAbsorbed)
	row("its notice delivers", true, nil)
	row("a prompt delivers", false, func(p *pair) { p.second.Reason = "" })
	row("no delivery", false, func(p *pair) { p.second.Kind = Failed })
	row("a wake-up without mail", false, func(p *pair) { p.first.Items = nil })
}

func TestNewsOtherThanChecksNamesItsPullRequest(t *testing.T) {
	row := table.Of(t, Event{Kind: Review, Pull: 7}, func(e Event) bool { return strings.Contains(Entry{Event: e}.newsFacts(), "#") })
	row("a review", true, nil)
	row("without a pull request", false, func(e *Event) { e.Pull = 0 })
	row("checks", false, func(e *Event) { e.Kind = Checks })
}

func TestAMessagePrecedesOnlyItsSendersClosing(t *testing.T) {
	message := Entry{Event: Event{Kind: Message, Agent: "a", Items: []int64{1}}}
	row := table.Of(t, Event{Kind: Closed, Agent: "a"}, func(e Event) Kind { return Merge([]Entry{{Event: e}}, []Entry{message})[0].Kind })
	row("its sender", Message, nil)
	row("another agent", Closed, func(e *Event) { e.Agent = "b" })
}

func TestNoLimitSplitsTheEntriesOfOneSecond(t *testing.T) {
	for limit := range 4 {
		if got := Newest(make([]Entry, 2), limit); len(got) != 2 {
			t.Errorf("the limit %d leaves %d", limit, len(got))
		}
	}
}
