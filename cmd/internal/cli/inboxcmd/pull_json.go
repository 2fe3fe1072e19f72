package inboxcmd

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/cli"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
)

const pullJSONUsage = "print one JSON object per line, for each status line and each item's text; to get the published JSON, use --jq .payload"

// pullItemJSON is the JSON line of one item. It follows the status line of its subscription.
type pullItemJSON struct {
	Item         int64  `json:"item"`
	Queue        string `json:"queue"`
	Subscription string `json:"subscription"`
	Text         string `json:"text"`
	Truncated    bool   `json:"truncated,omitempty"` // Text was shortened to fit into --max-bytes

	// These are set only if --jq names them.
	Key       *string         `json:"key,omitempty"`
	Payload   json.RawMessage `json:"payload,omitempty"`
	CreatedAt *int64          `json:"created_at,omitempty"`
}

// jsonForm formats a pull's output as one JSON object per line, in the same order as the text form. A payload can be
// far larger than --max-bytes, and a pull writes under the lock, so only an expression that names it gets it (VIEW-2).
type jsonForm struct {
	env   *cli.Env
	named map[string]bool // the fields that --jq reads
	item  func(id int64) (inbox.Item, error)
}

// reading says whether a command ends after one pull.
type reading uint8

const (
	pullingOnce reading = iota
	following           // it fetches the remaining items by itself
)

// withPullForm returns a request that prints JSON or a screen, if its reader needs that. Call noteHidden after
// each pull. The form cannot print those notes, because it runs under the lock, and may run again.
func withPullForm(env *cli.Env, request app.Pull, how reading) (_ app.Pull, noteHidden func(isPrinted bool)) {
	if env.Tabular() {
		request.Form = newScreenForm(env, false).render
	}
	if !env.JSON {
		return request, func(bool) {}
	}

	var notes []string
	items := map[int64]inbox.Item{}
	form := jsonForm{env, env.JQFields(), func(id int64) (inbox.Item, error) { return items[id], nil }}
	if form.needsItems() {
		request.Whole = func(item inbox.Item) { items[item.ID] = item }
	}
	request.Form = func(plan inbox.Plan) ([]byte, error) {
		defer clear(items)
		notes = form.hiddenStatusNotes(plan, how)
		return form.render(plan)
	}
	return request, func(isPrinted bool) {
		if isPrinted { // otherwise the next pull reports them
			env.Notes(notes)
		}
		notes = nil
	}
}

// withPeekForm is withPullForm for a peek, which hands over no items.
func withPeekForm(ctx context.Context, env *cli.Env, in *app.Internal, request app.Pull) app.Pull {
	if env.Tabular() {
		request.Form = newScreenForm(env, true).render
	}
	if env.JSON {
		request.Form = jsonForm{env, env.JQFields(), func(id int64) (inbox.Item, error) {
			view, err := in.Item(ctx, id)
			return view.Item, err
		}}.render
	}
	return request
}

func (f jsonForm) namesAny(fields ...string) bool {
	return slices.ContainsFunc(fields, func(field string) bool { return f.named[field] })
}

func (f jsonForm) needsItems() bool { return f.namesAny("key", "payload", "created_at") }

func (f jsonForm) readsStatus() bool {
	return f.namesAny("subscriber", "delivered", "more", "unacked", "parked", "errors", "dropped", "lease")
}

// isAboutItems reports whether the expression reads fields of items, and none that only a status line has.
func (f jsonForm) isAboutItems() bool {
	return !f.readsStatus() && (f.needsItems() || f.namesAny("item", "text"))
}

// hidesStatus reports whether a status line is left out, because the expression is only about items (VIEW-2.2).
// An expression can also read item or text to select status lines. So that one is tried, and the line is left out if
// the result is nothing, an error, or a null that an empty object gives too.
func (f jsonForm) hidesStatus(row app.StatusRow) bool {
	if !f.isAboutItems() {
		return false
	}
	if f.needsItems() {
		return true
	}

	output, err := f.env.JSONLines([]byte(domain.JSON(row)))
	if err != nil || len(output) == 0 {
		return true
	}
	withoutFields, _ := f.env.JSONLines([]byte("{}")) // an error gives no output, which differs
	return bytes.Contains(output, []byte("null")) && bytes.Equal(output, withoutFields)
}

// hiddenStatusNotes returns notes for what a reader must know from the status lines, if the expression is about items
// (VIEW-2.5). Even if that prints something for such a line, as [.item, .text] | @tsv does, the counters are missing.
func (f jsonForm) hiddenStatusNotes(plan inbox.Plan, how reading) (notes []string) {
	if !f.isAboutItems() {
		return nil
	}

	for _, b := range plan.Batches {
		if !b.Printed {
			continue
		}

		row := app.RowOf(b)
		if row.More && how == pullingOnce {
			notes = append(notes, fmt.Sprintf("more items wait in %s; pull again to get them", row.Subscription))
		}
		if row.Dropped > 0 {
			notes = append(notes, fmt.Sprintf("%s has missed items that were removed unread (dropped=%d)", row.Subscription, row.Dropped))
		}
		if row.Errors > 0 {
			notes = append(notes, fmt.Sprintf("the filter or template of %s has failed (errors=%d); to see why, run %s",
				row.Subscription, row.Errors, f.env.CommandLine("subscribe", row.Subscription, "--dry-run")))
		}
	}
	return notes
}

func (f jsonForm) render(plan inbox.Plan) (out []byte, err error) {
	var values []any
	for _, b := range plan.Batches {
		if !b.Printed {
			continue
		}
		if status := app.RowOf(b); !f.hidesStatus(status) {
			values = append(values, status)
		}
		for i, text := range b.Texts {
			row := pullItemJSON{
				Item: b.Items[i], Queue: b.Subscription.Rules.Queue, Subscription: b.Status.Subscription,
				Text: text, Truncated: slices.Contains(b.Truncated, b.Items[i]),
			}
			if err := f.addNamedFields(&row); err != nil {
				return nil, err
			}
			values = append(values, row)
		}
	}

	for _, value := range values {
		line, err := f.env.JSONLines([]byte(domain.JSON(value)))
		if err != nil {
			return nil, &domain.Error{
				Code: domain.Output, Text: "the output could not be made", Err: errors.Unwrap(err), Remedy: "nothing was marked as delivered",
			}
		}
		out = append(out, line...)
	}
	return out, nil
}

func (f jsonForm) addNamedFields(row *pullItemJSON) error {
	if !f.needsItems() {
		return nil
	}
	item, err := f.item(row.Item)
	if err != nil {
		return err
	}

	if f.named["key"] {
		row.Key = item.Key
	}
	if f.named["payload"] {
		row.Payload = item.Payload
	}
	if f.named["created_at"] {
		row.CreatedAt = &item.CreatedAt
	}
	return nil
}

// noteStrayFields tells a user whose --jq reads fields that no line of a pull has, and so probably prints null.
func noteStrayFields(env *cli.Env) {
	form := jsonForm{named: env.JQFields()}
	readsKnownField := form.needsItems() || form.readsStatus() || form.namesAny("item", "queue", "subscription", "text", "truncated")
	if len(form.named) > 0 && !readsKnownField || form.named["id"] && !form.named["item"] {
		env.Note("--jq reads a field that a pull does not have; an item's id is in .item, and what was published is in .payload")
	}
}
