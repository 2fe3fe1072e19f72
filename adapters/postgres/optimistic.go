package postgres

import (
	"context"
	"encoding/base64"
	"slices"
	"strconv"
	"strings"

	"github.com/tundish-go/tundish/adapters/postgres/internal/nullable"
	"github.com/tundish-go/tundish/adapters/postgres/internal/oneshot"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/private"
)

// stateKey and stateNote return the columns of a state's row in the table ack: see package inbox.
func stateKey(name string) string  { return " " + name }
func stateNote(data []byte) string { return base64.StdEncoding.EncodeToString(data) }

// publishOptimistically implements [private.Store.Publish].
func (s *Store) publishOptimistically(ctx context.Context, p private.OptimisticPublish) (done private.PublishOutcome, err error) {
	var row publishRow
	var lastID int64
	t := oneshot.Transaction{Calls: []oneshot.Call{row.call(p)}, Patience: p.Patience}
	if len(p.Items) > 0 {
		t.Recovery = "SELECT id FROM item WHERE queue = $2 AND created = $3 AND " + oneshot.Written + " ORDER BY created DESC, id DESC LIMIT 1"
		t.RecoveryArgs, t.RecoveryDest = []any{p.Queue, p.Now}, []any{&lastID}
	}
	outcome, err := private.Of[oneshot.Func](s.db)(ctx, t)
	switch outcome {
	case oneshot.Answered:
		return row.outcome(p), nil
	case oneshot.Recovered:
		return private.PublishOutcome{Tried: true, Stored: true, FirstID: lastID - int64(len(p.Items)) + 1}, nil
	case oneshot.NotSent, oneshot.RolledBack:
	}
	return private.PublishOutcome{Tried: outcome != oneshot.NotSent}, err
}

// publishRow receives the result of the SQL function publish_items. What that has not reached is nil.
type publishRow struct {
	firstID, released, left, removed, removedThrough *int64
	states                                           []string
	subscribed                                       *bool
}

func (row *publishRow) call(p private.OptimisticPublish) oneshot.Call {
	n := len(p.Items)
	expires, keys, payloads := make([]int64, n), make([]*string, n), make([][]byte, n)
	for i, item := range p.Items {
		expires[i], keys[i], payloads[i] = item.ExpiresAt, item.Key, item.Payload
	}
	dedupes := make([]*string, len(p.Dedupes))
	for i, id := range p.Dedupes {
		dedupes[i] = nilIfEmpty(id)
	}
	stateKeys, states := stateColumns(p.States)
	return oneshot.Call{
		Function: "publish_items",
		Args: []any{
			p.Queue, p.Now, inbox.DueAt(p.Now).MadeAfter,
			expires, nullable.Array(keys), payloads, nullable.Array(dedupes), p.Now - inbox.DedupeTTL, p.MostForgotten,
			inbox.MaxRelease, p.ReleaseBytes, stateKeys, states,
			p.Room, p.Keep, p.SparedCount, p.After, inbox.Removal(0), inbox.MaxRemoval, p.Sparing, p.YoungAfter,
		},
		Dest: []any{&row.firstID, &row.released, &row.left, &row.states, &row.subscribed, &row.removed, &row.removedThrough},
	}
}

// stateColumns returns the keys of the states, and the texts that publish_items expects of those that exist.
func stateColumns(states []inbox.State) (keys, texts []string) {
	states, texts = slices.Clone(states), []string{} // nil would be NULL
	slices.SortFunc(states, func(a, b inbox.State) int { return strings.Compare(a.Name, b.Name) })
	for _, state := range states {
		if keys = append(keys, stateKey(state.Name)); state.Version != 0 {
			texts = append(texts, strconv.FormatInt(state.ExpiresAt, 10)+" "+stateNote(state.Data)+stateKey(state.Name))
		}
	}
	return keys, texts
}

// findState returns a state from such texts. A damaged row never matches, and a usual transaction reports it.
func findState(name string, texts []string) inbox.State {
	state := inbox.State{Name: name}
	for _, text := range texts {
		if fields := strings.SplitN(text, " ", 3); fields[len(fields)-1] == name {
			state.Version = 1
			state.ExpiresAt, _ = strconv.ParseInt(fields[0], 10, 64)
			state.Data, _ = base64.StdEncoding.DecodeString(fields[1])
		}
	}
	return state
}

func (row *publishRow) outcome(p private.OptimisticPublish) private.PublishOutcome {
	done := private.PublishOutcome{Tried: true}
	if row.firstID != nil {
		done.Stored, done.FirstID, done.Released, done.Left = true, *row.firstID, int(*row.released), valueOf(row.left)
		done.WasFull, done.Subscribed = row.removed != nil, valueOf(row.subscribed)
		done.Removed, done.RemovedThrough = int(valueOf(row.removed)), valueOf(row.removedThrough)
	}
	if row.states != nil {
		for _, assumed := range p.States {
			done.States = append(done.States, findState(assumed.Name, row.states))
		}
	}
	return done
}

func nilIfEmpty(text string) *string {
	if text == "" {
		return nil
	}
	return &text
}

// valueOf returns the zero value for NULL.
func valueOf[T any](column *T) (value T) {
	if column != nil {
		value = *column
	}
	return value
}
