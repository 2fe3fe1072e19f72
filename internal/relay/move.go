package relay

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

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

const stateLifetime = 100 * 365 * 24 * time.Hour

// Flush moves the rows that are committed by now.
func (r *Relay) Flush(ctx context.Context) error { return r.moveAll(ctx, r.table.remove) }

// removeFunc is the last step of a move.
type removeFunc func(context.Context, movedRows) error

func (r *Relay) moveAll(ctx context.Context, remove removeFunc) error {
	for {
		if more, err := r.moveBatch(ctx, remove); err != nil || !more {
			return err
		}
	}
}

func tokensIn(receipt inbox.State) []string { return strings.Split(string(receipt.Data), "\n") }

// moveBatch makes one move. more reports that rows may be left.
func (r *Relay) moveBatch(ctx context.Context, remove removeFunc) (more bool, err error) {
	receipt, err := r.inbox.State(ctx, r.receiptName)
	if err != nil {
		return false, err
	}
	batch, more, err := r.table.oldest(ctx)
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
	published := tokensIn(receipt)
	messages = slices.DeleteFunc(messages, func(m inbox.Scheduled) bool { return slices.Contains(published, m.Dedupe) })
	if len(messages) > 0 {
		err = r.port.Publish(ctx, app.StateChange{
			Name: r.receiptName, Version: receipt.Version, Keep: stateLifetime,
			Data: func([]int64) ([]byte, error) { return []byte(strings.Join(tokens, "\n")), nil },
		}, messages)
	}
	switch {
	case errors.Is(err, app.ErrStateChanged): // another move came first
		return true, nil
	case err != nil:
		return false, err
	}
	return more, remove(ctx, movedRows{tokens: tokens, lastID: batch[len(batch)-1].id})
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
	m := draft.Scheduled(0)
	m.At, m.ExpiresAt = row.releaseAt, row.expiresAt
	return m, err
}
