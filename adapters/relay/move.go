package relay

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain/inbox"
)

// A move publishes the oldest rows, and then deletes them. These are transactions of two databases,
// so two things keep a row from being published twice.
//
// The receipt is a state in the inbox that lists the tokens of the last batch, and is committed
// with that batch. After a kill, it tells the next move which rows only need to be deleted, however
// late that is. A move reads it before the rows, and commits only if it is unchanged, so processes
// cannot overtake each other.
//
// A row's token is also its dedupe id. For a day, that covers the rows of earlier batches, which a
// restore of the application's database brings back.
//
// Between reading a batch and publishing it, a move syncs the application's commits, once for all of its rows.

// Flush moves all rows that have been committed so far to the inbox.
func (r *Relay) Flush(ctx context.Context) error { return r.moveAll(ctx, move{remove: r.table.remove}) }

// move has what differs between the callers of moveAll.
type move struct {
	remove func(context.Context, movedRows) error // the last step for each batch

	// A cancel sets these two.
	discards  func(inbox.Scheduled) bool // selects the messages that must not arrive
	discarded *int                       // counts them
}

func (r *Relay) moveAll(ctx context.Context, how move) error {
	if err := r.prepare(ctx); err != nil {
		return err
	}
	r.watchdog.arm(otherRowsInterval)
	for {
		if more, err := r.moveBatch(ctx, how); err != nil || !more {
			return err
		}
	}
}

// moveBatch makes one move. more reports that rows may be left.
func (r *Relay) moveBatch(ctx context.Context, how move) (more bool, err error) {
	receipts, err := r.receipts(ctx)
	if err != nil {
		return false, err
	}
	name := r.self.Load().name
	batch, more, err := r.table.oldest(ctx, name)
	if err != nil {
		return false, err
	}
	messages, err := r.setAsideInvalid(ctx, batch)
	if err != nil || len(messages) == 0 {
		return more, err
	}

	tokens := make([]string, len(messages))
	for i, m := range messages {
		tokens[i] = m.Dedupe
	}
	published, err := r.publishedTokens(ctx, receipts, batch[0])
	if err != nil {
		return false, err
	}
	messages = slices.DeleteFunc(messages, func(m inbox.Scheduled) bool { return published[m.Dedupe] })
	if len(messages) > 0 {
		if err := syncCommits(r.path); err != nil {
			return false, err
		}

		var changes []app.StateChange
		for _, receipt := range receipts {
			changes = append(changes, changeOf(receipt, strings.Join(tokens, "\n")))
		}
		var discarded int
		if discarded, err = r.inbox.PublishRelayed(ctx, changes, messages, how.discards); discarded > 0 {
			*how.discarded += discarded
		}
	}
	switch {
	case errors.Is(err, app.ErrStateChanged): // another move came first
		return true, nil
	case err != nil:
		return false, err
	}
	return more, how.remove(ctx, movedRows{name: name, tokens: tokens, firstID: batch[0].id, lastID: batch[len(batch)-1].id})
}

// setAsideInvalid marks and reports the rows that cannot be published, and returns the messages of
// the others. Add has validated each row, so it is invalid only if somebody has changed it since.
func (r *Relay) setAsideInvalid(ctx context.Context, batch []row) (valid []inbox.Scheduled, _ error) {
	for _, row := range batch {
		m, reason := r.messageOf(ctx, row)
		if reason == nil {
			valid = append(valid, m)
			continue
		}
		if err := r.table.setAside(ctx, row, reason); err != nil {
			return nil, err
		}
		r.log().ErrorContext(ctx, "tundish: a row of tundish_relay cannot be published; correct it, and set its column error to NULL", "id", row.id, "error", reason)
	}
	return valid, nil
}

// messageOf validates a row, apart from its times: a message that has expired while it waited is
// published all the same, so that it counts as dropped (TIME-7).
func (r *Relay) messageOf(ctx context.Context, row row) (inbox.Scheduled, error) {
	if err := inbox.CheckDedupe(row.token); err != nil {
		return inbox.Scheduled{}, err
	}
	draft, err := r.inbox.Prepare(ctx, app.Message{Queue: row.queue, Key: row.key, Payload: row.payload, Dedupe: row.token})
	if err != nil {
		return inbox.Scheduled{}, err
	}

	m := draft.Scheduled(0)
	m.At, m.ExpiresAt = row.releaseAt, row.expiresAt
	return m, nil
}
