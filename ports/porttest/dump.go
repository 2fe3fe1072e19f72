package porttest

import (
	"encoding/json"
	"fmt"
	"math"
	"strings"

	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// dump returns everything that a reader knows about some queues, the subscriptions, and
// their acks, leases and failures, as lines. It calls every method, and begins each line with its name.
func dump(r storage.Reader, queues ...string) string {
	d := &dumper{r: r}
	d.line("Queues", list(one(r.Queues())))
	for _, queue := range queues {
		d.queue(queue)
	}

	d.line("Scheduled", list(scheduled(r, storage.ScheduleQuery{})))
	d.line("ScheduledCounts", list(one(r.ScheduledCounts())))
	d.line("Subscriptions", list(one(r.Subscriptions())))

	subscribers := map[string]bool{}
	for _, sub := range one(r.Subscriptions()) {
		d.subscription(sub.Name)
		for _, binding := range one(r.Bindings(sub.Name)) {
			if !subscribers[binding.Subscriber] {
				subscribers[binding.Subscriber] = true
				d.line("LastDelivery "+binding.Subscriber, one(r.LastDelivery(binding.Subscriber)))
				d.line("BoundBy "+binding.Subscriber, list(one(r.BoundBy(binding.Subscriber))))
			}
		}
	}

	d.line("AllBindings", list(one(r.AllBindings())))
	d.line("LastDeliveries", one(r.LastDeliveries()))
	d.line("Claims", one(r.Claims()))
	d.line("Acks", list(one(r.Acks(d.items))))
	d.line("LeasesOn", list(one(r.LeasesOn(d.items))))
	d.line("Failures", joined(one(r.Failures(d.items)), failureLine))
	return strings.Join(d.lines, "\n")
}

type dumper struct {
	r     storage.Reader
	items []int64 // ids of all items so far
	lines []string
}

func (d *dumper) line(what string, answer any) {
	d.lines = append(d.lines, what+": "+written(answer))
}

func (d *dumper) queue(queue string) {
	r := d.r
	items := all(r, storage.Scan{Queue: queue})
	d.line("Scan "+queue, joined(items, func(item inbox.Item) string { return itemLine(item) + " in " + item.Queue }))
	for _, item := range items {
		d.line("Item", found(r.Item(item.ID)))
		d.items = append(d.items, item.ID)
	}

	d.line("Count "+queue, one(r.Count(queue)))
	d.line("Newest "+queue, one(r.Newest(queue)))
	d.line("Expired "+queue, list(one(r.Expired(queue, math.MaxInt32, math.MaxInt32))))
	d.line("Older "+queue, list(one(r.Older(queue, math.MaxInt32, math.MaxInt32))))
	d.line("SubscriptionsOn "+queue, list(one(r.SubscriptionsOn(queue))))
	for _, id := range ids() {
		d.line("Dedupe "+id, found(r.Dedupe(queue, id)))
	}

	positions := []storage.QueuePosition{{Queue: queue}, {Queue: "absent"}}
	newestFirst := idsOf(r, storage.Scan{Queue: queue, HeadsOnly: true, Descending: true})
	d.line("Scan of heads in "+queue, list(newestFirst))
	for _, id := range newestFirst {
		d.line(fmt.Sprintf("NextAfter %d", id), one(r.NextAfter(queue, id)))
		positions = append(positions, storage.QueuePosition{Queue: queue, After: id})
	}
	d.line("Backlogs", one(r.Backlogs(positions)))
}

func (d *dumper) subscription(name string) {
	r := d.r
	d.line("Subscription "+name, found(r.Subscription(name)))
	bindings := one(r.Bindings(name))
	d.line("Bindings "+name, list(bindings))
	for _, binding := range bindings {
		d.line("Bound", found(r.Bound(name, binding.Subscriber)))
		d.line("CountShown", one(r.CountShown(name, binding.Subscriber)))
		d.line("ShownTo", list(one(r.ShownTo(name, binding.Subscriber, math.MaxInt64))))
	}
	d.line("Leases "+name, list(one(r.Leases(name, storage.LeaseQuery{}))))
	d.line("CountLeases "+name, one(r.CountLeases(name, storage.LeaseQuery{})))
	claimed := one(r.Claimed(name, 0, 0))
	d.line("Claimed "+name, list(claimed))
	for _, item := range claimed {
		d.line("Ack", found(r.Ack(name, item)))
		d.line("Lease", found(r.Lease(name, item)))
	}
}

// ids returns the ids of publishers that the samples use.
func ids() []string { return []string{"d", "e", "ü"} }

// list returns an empty slice for nil, so that both look the same.
func list[T any](rows []T) []T { return append([]T{}, rows...) }

// joined returns the rows of one result as one line.
func joined[T any](rows []T, line func(T) string) string {
	var lines []string
	for _, row := range rows {
		lines = append(lines, line(row))
	}
	return "[" + strings.Join(lines, "; ") + "]"
}

func itemLine(item inbox.Item) string { return written(&item) }

// failureLine shows all fields of a failure. Its JSON has only some.
func failureLine(f inbox.Failure) string { return fmt.Sprintf("%#v", f) }

// written returns a value as one line.
func written(value any) string {
	if item, ok := value.(*inbox.Item); ok && item != nil {
		return fmt.Sprintf("%d at %d until %d key %q payload %s", item.ID, item.CreatedAt, item.ExpiresAt, text(item.Key), item.Payload)
	}
	if line, ok := value.(string); ok {
		return line
	}
	bytes, err := json.Marshal(value)
	if err != nil {
		fail(err)
	}
	return string(bytes)
}
