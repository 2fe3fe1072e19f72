package inbox

import (
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/ports/storage"
)

var _ storage.BulkWriter = Writer{}

// PutAcks implements [storage.BulkWriter]. It needs one statement for each ack, where PutAck needs three.
// Without INDEXED BY, SQLite might read all rows of the subscription.
func (w Writer) PutAcks(acks []inbox.Ack) error {
	if err := putEach(acks, w.insertAck); err != nil {
		return err
	}

	bySubscription := map[string][]int64{}
	for _, ack := range acks {
		bySubscription[ack.Subscription] = append(bySubscription[ack.Subscription], ack.Item)
	}
	for subscription, items := range bySubscription {
		for _, table := range []string{"lease INDEXED BY lease_item", "shown INDEXED BY shown_item"} {
			_, err := w.tx.Exec("DELETE FROM "+table+`
WHERE item_id IN (SELECT value FROM json_each(?)) AND subscription_id = (SELECT id FROM subscription WHERE name = ?)`,
				jsonArray(items), subscription)
			if err != nil {
				return err
			}
		}
	}
	return nil
}

// PutLeases implements [storage.BulkWriter].
func (w Writer) PutLeases(leases []inbox.Lease) error { return putEach(leases, w.PutLease) }

// PutDedupes implements [storage.BulkWriter].
func (w Writer) PutDedupes(records []inbox.Dedupe) error { return putEach(records, w.PutDedupe) }

func putEach[T any](records []T, put func(T) error) error {
	for _, record := range records {
		if err := put(record); err != nil {
			return err
		}
	}
	return nil
}
