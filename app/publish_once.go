package app

import (
	"context"
	"slices"

	"github.com/tundish-go/tundish/app/internal/txn"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
)

// PublishOnce is like [Inbox.PublishAll], but uses one dedupe id for the whole batch, which is far cheaper than an id
// for each message. If the queue has a record of a batch with that id and size, nothing is stored, and the results are
// those of the earlier call. No draft may have a release time or a dedupe id of its own (RPC-7.3).
//
// The id is recorded for the first item, and the remaining items have consecutive ids after it (see
// storage.ItemWriter.InsertAll). Even the first call checks the id under the write lock, because a killed client's
// request can reach the server later than its retry.
func (in *Internal) PublishOnce(ctx context.Context, queue, dedupe string, drafts []Draft) ([]Published, error) {
	if err := checkBatchWithOneID(queue, dedupe, drafts); err != nil {
		return nil, err
	}
	if len(drafts) == 0 {
		return nil, nil
	}
	call := &publishCall{drafts: slices.Clone(drafts)}
	call.drafts[0].dedupe = inbox.BatchDedupe(dedupe, len(drafts))

	put := func(tx txn.Writer, now int64) (int, error) {
		first, isRepeat, err := call.drafts[0].findDuplicate(tx, now)
		if err != nil {
			return 0, err
		}
		if isRepeat {
			call.results = repeatedResults(first, len(drafts))
			return 0, nil
		}
		return storeCalls(tx, []*publishCall{call}, now)
	}
	if err := in.insertAll(ctx, MaxPayloadBytes, insertion{queue: queue, put: put, followers: followersOf(drafts...)}); err != nil {
		return nil, err
	}
	in.notifier.announce(queue)
	return call.results, nil
}

func checkBatchWithOneID(queue, dedupe string, drafts []Draft) error {
	for _, d := range drafts {
		if d.dedupe != "" || d.release != (inbox.When{}) {
			return domain.Invalidf("give each item its own dedupe id instead", "a batch with one dedupe id takes no item with dedupe, delay or at")
		}
	}
	if err := checkOneQueue(queue, drafts); err != nil {
		return err
	}
	return inbox.CheckDedupe(dedupe)
}

// repeatedResults returns the results of a batch of size messages that was stored before, given that of its first.
func repeatedResults(first Published, size int) []Published {
	results := make([]Published, size)
	for i := range results {
		results[i] = Published{ID: first.ID + int64(i), Duplicate: true}
	}
	return results
}
