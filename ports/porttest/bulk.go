package porttest

import (
	"testing"

	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/ports/storage"
)

func bulkTopics() []topic { return []topic{{"LIB-1 lookups before the commit", testBulk}} }

// Calls that share a transaction must see each other's writes, one by one and in bulk.
// Rules: LIB-1.1
func testBulk(t *testing.T, f Factory) {
	newSite(t, f).update(func(w storage.Writer) {
		heads := []inbox.Item{{Queue: "q", CreatedAt: noon}, {Queue: "r", CreatedAt: noon, ExpiresAt: noon + 1}}
		for i, item := range heads {
			item.Key, item.Payload = new("k"), []byte("1")
			heads[i].ID = one(w.Insert(item))
		}
		records := []inbox.Dedupe{
			{Queue: "q", ID: "NULL", Item: 1, At: noon}, {Queue: "q", ID: `a,"{\`, Scheduled: 1, At: noon}, {Queue: "r", ID: "c", Item: 2, At: noon},
		}
		for _, want := range records {
			same(t, "the error", w.PutDedupe(want), nil)
			got, _, err := w.Dedupe(want.Queue, want.ID)
			same(t, "one record", one(got, err), want)
		}
		if bulk, ok := w.(storage.BulkReader); ok {
			same(t, "heads", one(bulk.Heads([]int64{heads[1].ID, 99, heads[0].ID, heads[1].ID})), heads)
			same(t, "records", one(bulk.DedupesOf("q", []string{records[1].ID, "c", "NULL", "NULL"})), records[:2])
			same(t, "no ids", len(one(bulk.Heads(nil)))+len(one(bulk.DedupesOf("q", nil))), 0)
		}
	})
}
