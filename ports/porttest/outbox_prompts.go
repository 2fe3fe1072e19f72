package porttest

import (
	"testing"
	"time"

	"github.com/tundish-go/tundish/ports/storage"
)

func promptTopics() []outboxTopic {
	return []outboxTopic{
		{"prompts are found before and after their delivery", testPromptReader},
		{"a fingerprint changes with the prompts at both ends", testFingerprint},
	}
}

func testPromptReader(t *testing.T, f OutboxFactory) {
	p := newOutboxSite(t, f)
	p.furnish()

	hasPromptReader := false
	p.view(func(snapshot storage.OutboxReader) {
		var r storage.PromptReader
		if r, hasPromptReader = snapshot.(storage.PromptReader); !hasPromptReader {
			return
		}

		for _, want := range []storage.DeliveredRecord{{Entry: everything(home(), "ob_2")}, receipt(everything(home(), "ob_gone"), moment(30))} {
			var got []storage.DeliveredRecord
			if record := found(r.Prompt(want.Entry.ID)); record != nil {
				got = append(got, *record)
			}
			same(t, want.Entry.ID, bareRecords(got), []storage.DeliveredRecord{want})
		}
		same(t, "an unknown prompt", found(r.Prompt("ob_absent")), nil)

		same(t, "ids of entries", one(r.IDsEndingIn("1", 9)), []string{"ob_1", "ob_n1"})
		same(t, "ids of delivered prompts", one(r.IDsEndingIn("one", 9)), []string{"ob_done", "ob_gone"})
		same(t, "the first id", one(r.IDsEndingIn("1", 1)), []string{"ob_1"})
		same(t, "ids that end in a wildcard", one(r.IDsEndingIn("%", 9)), nil)

		same(t, "last deliveries", one(r.LastDeliveries(9)), map[string]time.Time{"w": moment(32)})
		same(t, "stored figures", one(r.StoredFigures()), map[string]int64{"sent": 1, "last": 7})
	})
	if !hasPromptReader {
		t.Skip("the store's reader is no PromptReader")
	}

	p.deliver(receipt(prompt(home(), "ob_left"), moment(33)))
	p.view(func(snapshot storage.OutboxReader) {
		if r, ok := snapshot.(storage.PromptReader); ok {
			same(t, "the last delivery, whose hook waits for a worker", one(r.LastDeliveries(1)), map[string]time.Time{"w": moment(33)})
		}
	})
}

func testFingerprint(t *testing.T, f OutboxFactory) {
	p := newOutboxSite(t, f)
	p.insert(prompt(home(), "ob_oldest"), prompt(home(), "ob_middle"), prompt(home(), "ob_newest"))
	fingerprint := func() (text string) {
		hasPromptReader := false
		p.view(func(snapshot storage.OutboxReader) {
			var r storage.PromptReader
			if r, hasPromptReader = snapshot.(storage.PromptReader); hasPromptReader {
				text = one(r.Fingerprint(1))
			}
		})
		if !hasPromptReader {
			t.Skip("the store's reader is no PromptReader")
		}
		return text
	}
	put := func(id string) func(storage.LaneWriter) {
		return func(w storage.LaneWriter) { done(w.Put(*found(w.Entry(id)))) }
	}

	for _, step := range []struct {
		what    string
		change  func(storage.LaneWriter)
		differs bool
	}{
		{"a change beyond the limit", put("ob_middle"), false},
		{"a change of the oldest prompt", put("ob_oldest"), true},
		{"a change of the newest prompt", put("ob_newest"), true},
		{"a new prompt", func(w storage.LaneWriter) { done(w.Insert(prompt(home(), "ob_new"))) }, true},
		{"a removal", func(w storage.LaneWriter) { done(w.Remove("ob_oldest", "dismissed", moment(30))) }, true},
	} {
		before := fingerprint()
		p.lane(home(), step.change)
		same(t, "whether the fingerprint differs after "+step.what, fingerprint() != before, step.differs)
	}
}
