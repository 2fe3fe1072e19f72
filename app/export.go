package app

import (
	"context"
	"encoding/json"
	"io"

	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// Export says what to export.
type Export struct {
	Queue string // only this queue and its subscriptions; empty for all
}

// Exported is the result of an export.
type Exported struct {
	Subscriptions int64
	Items         int64
	Scheduled     int64
	Skipped       []string // rows that could not be read, one line each (STO-5)
}

// Export writes the inbox to w as JSON lines, without the outbox: a header,
// subscriptions with their bindings, remembered limits, items with their acks, leases,
// shown marks and the reasons of dead letters, publishers' ids, scheduled messages, and
// a last line with the number of lines before it.
// Everything is from one snapshot (CARE-7).
func (in *Inbox) Export(ctx context.Context, e Export, w io.Writer) (Exported, error) {
	archive, err := in.archive()
	if err != nil {
		return Exported{}, err
	}
	x := &exporting{queue: e.Queue, encoder: json.NewEncoder(w), left: map[string]bool{}}
	x.encoder.SetEscapeHTML(false)
	err = archive.ViewArchive(ctx, func(r storage.ArchiveReader) error { return x.all(r, in.now()) })
	return x.done, err
}

// exporting is the state of an export.
type exporting struct {
	queue   string
	encoder *json.Encoder
	lines   int64
	left    map[string]bool // subscriptions that were left out; their acks and leases are left out too
	done    Exported

	held     []QueueLimit
	failures map[int64][]inbox.Failure // of dead letters, by item
}

func (x *exporting) write(line any) error {
	x.lines++
	return x.encoder.Encode(line)
}

func (x *exporting) all(r storage.ArchiveReader, now int64) error {
	last, err := r.Last()
	if err == nil {
		err = x.readStates(r, now)
	}
	if err != nil {
		return err
	}
	header := headerLine{
		Type: typeHeader, Format: formatName, Version: x.version(), Queue: x.queue,
		LastItem: last.Item, LastPull: last.Pull, LastScheduled: last.Scheduled,
	}
	if err := x.write(header); err != nil {
		return err
	}
	for _, part := range []func(storage.ArchiveReader) error{x.subscriptions, x.limits, x.items, x.dedupes, x.scheduled} {
		if err := part(r); err != nil {
			return err
		}
	}
	return x.write(endLine{Type: typeEnd, Lines: x.lines})
}

func (x *exporting) subscriptions(r storage.ArchiveReader) error {
	subs, err := r.Subscriptions()
	if err != nil {
		return err
	}
	for _, sub := range subs {
		if x.queue != "" && sub.Rules.Queue != x.queue {
			continue
		}
		if sub.Broken != "" {
			x.left[sub.Name] = true
			x.done.Skipped = append(x.done.Skipped, "the subscription "+sub.Name+" cannot be read: "+sub.Broken)
			continue
		}
		bindings, err := r.Bindings(sub.Name)
		if err != nil {
			return err
		}
		x.done.Subscriptions++
		if err := x.write(subscriptionFrom(sub, bindings)); err != nil {
			return err
		}
	}
	return nil
}

// Items are collected up to these limits, so that their acks and leases can be read at
// once.
const (
	exportItems = 500
	exportBytes = 4 << 20
)

func (x *exporting) items(r storage.ArchiveReader) error {
	var waiting []inbox.Item
	bytes := 0
	flush := func() error {
		err := x.claimed(r, waiting)
		waiting, bytes = waiting[:0], 0
		return err
	}
	take := func(item inbox.Item) (bool, error) {
		waiting = append(waiting, item)
		bytes += len(item.Payload)
		if len(waiting) < exportItems && bytes < exportBytes {
			return true, nil
		}
		return true, flush()
	}
	var err error
	if x.queue != "" {
		err = r.Scan(storage.Scan{Queue: x.queue}, take)
	} else {
		err = r.All(take)
	}
	if err != nil {
		return err
	}
	return flush()
}

// claimed writes items with their acks, leases and shown marks.
func (x *exporting) claimed(r storage.ArchiveReader, items []inbox.Item) error {
	if len(items) == 0 {
		return nil
	}
	ids, lines := make([]int64, len(items)), make(map[int64]*itemLine, len(items))
	for i, item := range items {
		ids[i], lines[item.ID] = item.ID, itemFrom(item)
		lines[item.ID].Failures = x.failures[item.ID]
	}
	if err := x.attach(r, ids, lines); err != nil {
		return err
	}
	for _, item := range items {
		if !json.Valid(item.Payload) {
			x.done.Skipped = append(x.done.Skipped, "the payload of item "+decimal(item.ID)+" is not JSON")
			continue
		}
		x.done.Items++
		if err := x.write(lines[item.ID]); err != nil {
			return err
		}
	}
	return nil
}

// attach adds the acks, leases and shown marks to the lines of their items. A line has the
// id of its item, so that they do not repeat it.
func (x *exporting) attach(r storage.ArchiveReader, ids []int64, lines map[int64]*itemLine) error {
	acks, err := r.Acks(ids)
	if err != nil {
		return err
	}
	for _, a := range acks {
		if line := lines[a.Item]; !x.left[a.Subscription] {
			a.Item = 0
			line.Acks = append(line.Acks, a)
		}
	}
	leases, err := r.LeasesOn(ids)
	if err != nil {
		return err
	}
	for _, l := range leases {
		if line := lines[l.Item]; !x.left[l.Subscription] {
			l.Item = 0
			line.Leases = append(line.Leases, l)
		}
	}
	shown, err := r.ShownOn(ids)
	for _, m := range shown {
		if line := lines[m.Item]; !x.left[m.Subscription] {
			m.Item = 0
			line.Shown = append(line.Shown, m)
		}
	}
	return err
}

func (x *exporting) dedupes(r storage.ArchiveReader) error {
	return r.Dedupes(x.queue, func(d inbox.Dedupe) error { return x.write(dedupeLine{typeDedupe, d}) })
}

func (x *exporting) scheduled(r storage.ArchiveReader) error {
	return r.Scheduled(storage.ScheduleQuery{Queue: x.queue}, func(s inbox.Scheduled) (bool, error) {
		if !json.Valid(s.Payload) {
			x.done.Skipped = append(x.done.Skipped, "the payload of the scheduled message "+decimal(s.Number)+" is not JSON")
			return true, nil
		}
		x.done.Scheduled++
		return true, x.write(scheduledFrom(s))
	})
}
