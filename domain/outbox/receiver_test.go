package outbox

import (
	"testing"

	"github.com/tundish-go/tundish/internal/test/table"
)

// hashOfA is what every release has stored for a send of the entry ob_1 to http://a.
const hashOfA = "898817f4f7fb189e"

// Rules: OUT-16.12
func TestAReceiverHasChangedOnlyIfBothAreKnown(t *testing.T) {
	type facts struct {
		entry    Entry
		receiver string
	}
	sent := facts{Entry{ID: "ob_1", Status: StatusVerifying, Receiver: hashOfA}, "http://b"}

	check := table.Of(t, sent, func(f facts) bool { return ReceiverChanged(f.entry, f.receiver) })
	check("the route has another receiver", true, nil)
	check("it has the same", false, func(f *facts) { f.receiver = "http://a" })
	check("it names none", false, func(f *facts) { f.receiver = "" })
	check("the send has named none", false, func(f *facts) { f.entry.Receiver = "" })
	check("the send has failed for certain", false, func(f *facts) { f.entry.Status = StatusPending })
}

// Rules: OUT-16.12
func TestASendRemembersItsReceiver(t *testing.T) {
	earlier := func(e *Entry) { e.Receiver = "earlier" }
	givenUp := pending(earlier, func(e *Entry) { e.Status, e.Unknown = StatusError, true })
	for name, c := range map[string]struct {
		entry Entry
		event Event
		want  string
	}{
		"a new attempt":               {pending(earlier), StageOut{Token: token, Receiver: "http://a"}, hashOfA},
		"a new attempt with no name":  {pending(earlier), StageOut{Token: token}, ""},
		"a repeated one with no name": {waiting(earlier), StageOut{Token: token}, "earlier"},
		"a check that is a send":      {givenUp, CheckBegun{Deliverer: "http", Receiver: "http://a"}, hashOfA},
		"a check that is none":        {givenUp, CheckBegun{}, "earlier"},
	} {
		if next, _, err := policy(idempotent).Next(c.entry, c.event, at()); err != nil || next.Receiver != c.want {
			t.Errorf("%s: the receiver is %q, want %q (%v)", name, next.Receiver, c.want, err)
		}
	}
}
