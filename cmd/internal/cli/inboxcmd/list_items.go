package inboxcmd

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/cli"
	"github.com/tundish-go/tundish/cmd/internal/service"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/jobs"
	"github.com/tundish-go/tundish/internal/lib/humanize"
)

// itemList prints the items that list selects: as a table for a person, and otherwise as JSON lines
// (ASK-3).
type itemList struct {
	env     *cli.Env
	in      *app.Internal
	isTable bool

	pending      []app.ItemView // of one queue; their deliveries are read together
	pendingBytes int
	table        jobTable
	hasDue       bool // a listed item has no id yet
}

// The limits of itemList.pending.
const (
	maxPendingItems = 250
	maxPendingBytes = 4 << 20
)

// listItems lists the items that a request selects. It infers a missing queue or subscription (ASK-4). If notesCut
// is set, a note says when the limit has left out items.
func listItems(ctx context.Context, env *cli.Env, in *app.Internal, request app.List, notesCut bool) error {
	requests, err := service.CompleteList(ctx, in, request)
	if errors.Is(err, service.ErrNoSubscription) {
		err = newNoSubscriptionError(ctx, env, in, request.Subscription)
	}
	if err != nil {
		return err
	}
	list := &itemList{env: env, in: in, isTable: env.IsSurelyForPerson()}
	foundAny, isCut := false, false
	for _, each := range requests {
		count, err := list.add(ctx, each)
		if err != nil {
			return err
		}
		foundAny = foundAny || count > 0
		mayBeCut := notesCut && count == each.Limit
		isCut = isCut || mayBeCut && hasMore(ctx, in, each)
	}

	env.PrintTable(list.table.table(request.Queue == "" && request.Subscription == ""))
	switch {
	case isCut:
		noteCutList(env, "newest", request.Limit)
	case foundAny, request.Limit == 0, env.Absent(ctx):
	case request.Queue != "" && env.NoteIfQueueMissing(ctx, in, request.Queue):
	case list.isTable && request.Parked:
		env.Note("there are no dead letters to list")
	case list.isTable:
		env.Note("there are no such items")
	}
	if list.isTable && request.Queue != "" && !request.Parked {
		noteScheduled(ctx, env, in, request.Queue, list.hasDue)
	}
	return nil
}

// noteScheduled explains the listed items without ids, if there are any. Otherwise it says if the queue has scheduled
// items, which a list leaves out until they are due.
func noteScheduled(ctx context.Context, env *cli.Env, in *app.Internal, queue string, hasListedDue bool) {
	_ = env.Flush() // so that the note follows the list; the command's last flush reports an error
	command := env.CommandLine("list", queue, "--scheduled")
	if hasListedDue {
		env.Note("items without an ID get one from the next publish or pull; for the numbers that unschedule takes, run %s", command)
	} else if next, _ := in.ListScheduled(ctx, queue, 1); len(next) > 0 { // after an error there is simply no note
		env.Note("the next scheduled item is due %s; %s lists those", humanize.Distance(next[0].At, env.Clock.Now().Unix()), command)
	}
}

// noteCutList says that the default of --limit has left out items (SURE-2). which is "newest" or "next".
func noteCutList(env *cli.Env, which string, limit int64) {
	_ = env.Flush() // so that the note follows the list; the command's last flush reports an error
	env.Note("this covers only the %s %s; --limit -1 covers all", which, humanize.Count(limit, "item"))
}

// hasMore reports whether a request would select more items if its limit were higher.
func hasMore(ctx context.Context, in *app.Internal, request app.List) bool {
	request.Limit++
	var count int64
	_ = in.ListWithDue(ctx, request, func(app.ItemView) error { // after an error there is simply no note
		count++
		return nil
	})
	return count == request.Limit
}

// add lists the items of a complete request, and returns their number.
func (l *itemList) add(ctx context.Context, request app.List) (count int64, err error) {
	err = l.in.ListWithDue(ctx, request, func(item app.ItemView) error {
		count++
		l.hasDue = l.hasDue || item.ID == 0
		if !l.isTable && !l.env.JSON { // scripts compare this output
			return l.env.PrintRaw(withGivenReasons(item).JSON())
		}
		l.pending, l.pendingBytes = append(l.pending, item), l.pendingBytes+len(item.Payload)
		if len(l.pending) < maxPendingItems && l.pendingBytes < maxPendingBytes {
			return nil
		}
		return l.flush(ctx, request.Subscription)
	})
	return count, cmp.Or(err, l.flush(ctx, request.Subscription))
}

func (l *itemList) flush(ctx context.Context, subscription string) error {
	rows, err := service.JobRows(ctx, l.in, l.pending, subscription)
	l.pending, l.pendingBytes = nil, 0
	for i := 0; i < len(rows) && err == nil; i++ {
		if l.isTable {
			l.table.add(l.env, rows[i])
		} else {
			err = l.env.PrintRaw(withDeliveries(rows[i].JSON(), rows[i].Deliveries))
		}
	}
	return err
}

// withDeliveries adds the field deliveries to the JSON object of an item, if there are any.
func withDeliveries(object []byte, deliveries []jobs.Delivery) []byte {
	if len(deliveries) == 0 {
		return object
	}
	return fmt.Appendf(bytes.TrimSuffix(object, []byte("}")), `,"deliveries":%s}`, domain.JSON(deliveries))
}

// jobTable collects a row for each item and subscription.
type jobTable struct {
	rows          [][]string
	notes         [][]string
	subscriptions []string
}

func (t *jobTable) add(env *cli.Env, job service.JobRow) {
	key, published := "", humanize.Clock(job.CreatedAt, env.Clock.Now().Local())
	payload := cli.PayloadExcerpt(job.Payload)
	if title, isTask := service.TaskTitle(job.Item); isTask {
		payload = cli.Excerpt(title)
	} else if job.Key != nil {
		key = cli.Excerpt(*job.Key)
	}

	id := "-"
	if job.ID != 0 {
		id = number(job.ID)
	}

	deliveries := job.Deliveries
	if len(deliveries) == 0 {
		deliveries = []jobs.Delivery{{}}
	}
	for _, d := range deliveries {
		var notes []string
		if d.Note != "" {
			notes = append(notes, "note: "+cli.Excerpt(d.Note))
		}
		if d.Error != "" {
			notes = append(notes, "error: "+cli.Excerpt(d.Error))
		}
		if d.Postponed != "" {
			notes = append(notes, "postponed: "+cli.Excerpt(d.Postponed))
		}

		t.rows = append(t.rows, []string{id, published, d.Subscription, d.State.Word(), d.Owner, key, payload})
		t.notes = append(t.notes, notes)
		if !slices.Contains(t.subscriptions, d.Subscription) {
			t.subscriptions = append(t.subscriptions, d.Subscription)
		}
	}
}

// table returns the table without its empty columns. It names the subscriptions only if there are several,
// or if namesSubscription is set.
func (t *jobTable) table(namesSubscription bool) cli.Table {
	table := cli.Table{Rows: make([][]string, len(t.rows)), Notes: t.notes}
	for column, heading := range []string{"ID", "PUBLISHED", "SUBSCRIPTION", "STATE", "WHO", "KEY", "PAYLOAD"} {
		isEmpty := !slices.ContainsFunc(t.rows, func(row []string) bool { return row[column] != "" })
		if isEmpty || heading == "SUBSCRIPTION" && len(t.subscriptions) == 1 && !namesSubscription {
			continue
		}
		if heading == "KEY" || heading == "PAYLOAD" {
			table.Prose = append(table.Prose, len(table.Head))
		}
		table.Head = append(table.Head, heading)
		for i, row := range t.rows {
			table.Rows[i] = append(table.Rows[i], row[column])
		}
	}
	return table
}
