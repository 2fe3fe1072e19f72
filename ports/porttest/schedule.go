package porttest

import (
	"fmt"
	"math"
	"testing"

	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/ports/storage"
)

func scheduleTopics() []topic {
	return []topic{
		{"scheduled messages are stored and listed", testScheduled},
		{"numbers of scheduled messages are not reused", testNumbers},
		{"scheduled messages are due from their second", testRipe},
		{"a dedupe record can name a scheduled message", testWaitingDedupe},
		{"the dedupe record of a waiting message is extended rather than forgotten", testExtendedDedupe},
		{"an item keeps its expiry", testExpiry},
		{"expired items are found earliest first", testExpired},
		{"the first item since a time is found", testFirstSince},
	}
}

// waiting returns a message with a different value in each field.
func waiting(queue string, at int64) inbox.Scheduled {
	key := "k " + queue
	return inbox.Scheduled{
		Queue: queue, Key: &key, Payload: fmt.Appendf(nil, `{"at":%d,"n":1e400}`, at), Dedupe: "d",
		At: at, MadeAt: at - 60, Delayed: true, ExpiresAt: at + 600,
	}
}

// plain returns a message without the optional fields.
func plain(queue string, at int64) inbox.Scheduled {
	return inbox.Scheduled{Queue: queue, Payload: []byte("1"), At: at}
}

func schedule(w storage.Writer, s inbox.Scheduled) inbox.Scheduled {
	s.Number = one(w.Schedule(s))
	return s
}

// scheduled lists what a query selects.
func scheduled(r storage.Reader, query storage.ScheduleQuery) []inbox.Scheduled {
	var all []inbox.Scheduled
	done(r.Scheduled(query, func(s inbox.Scheduled) (bool, error) {
		all = append(all, s)
		return true, nil
	}))
	return all
}

// Rules: TIME-1.1, TIME-4.1, TIME-9.1
func testScheduled(t *testing.T, f Factory) {
	s := newSite(t, f)
	s.view(func(r storage.Reader) {
		same(t, "where nothing is", scheduled(r, storage.ScheduleQuery{}), nil)
		same(t, "counts where nothing is", one(r.ScheduledCounts()), nil)
	})

	var late, early, other, bare inbox.Scheduled
	s.update(func(w storage.Writer) {
		late, early = schedule(w, waiting("q", noon+9)), schedule(w, waiting("q", noon))
		other, bare = schedule(w, waiting("other", noon+5)), schedule(w, plain("q", noon+9))
	})
	s.reopen()

	heads := early
	heads.Payload = nil
	s.view(func(r storage.Reader) {
		same(t, "all", scheduled(r, storage.ScheduleQuery{}), []inbox.Scheduled{early, other, late, bare})
		same(t, "a queue", scheduled(r, storage.ScheduleQuery{Queue: "q"}), []inbox.Scheduled{early, late, bare})
		same(t, "after a time", scheduled(r, storage.ScheduleQuery{Queue: "q", After: noon}), []inbox.Scheduled{late, bare})
		same(t, "a number", scheduled(r, storage.ScheduleQuery{Number: other.Number}), []inbox.Scheduled{other})
		same(t, "another queue's", scheduled(r, storage.ScheduleQuery{Queue: "q", Number: other.Number}), nil)
		same(t, "heads", scheduled(r, storage.ScheduleQuery{HeadsOnly: true, Limit: 1}), []inbox.Scheduled{heads})
		same(t, "counts", one(r.ScheduledCounts()), []inbox.QueueCount{{Queue: "other", Count: 1}, {Queue: "q", Count: 3}})
		same(t, "queues, which hold no item", one(r.Queues()), nil)
		n := 0
		done(r.Scheduled(storage.ScheduleQuery{}, func(inbox.Scheduled) (bool, error) { n++; return false, nil }))
		same(t, "handed over after no", n, 1)
	})

	s.try(func(w storage.Writer) { done(w.Unschedule([]int64{1, 2, 3, 4})) })
	s.update(func(w storage.Writer) { done(w.Unschedule([]int64{late.Number, other.Number, 99, -1})) })
	s.view(func(r storage.Reader) {
		same(t, "what is left", scheduled(r, storage.ScheduleQuery{}), []inbox.Scheduled{early, bare})
	})
}

// Rules: TIME-1.2
func testNumbers(t *testing.T, f Factory) {
	s := newSite(t, f)
	s.update(func(w storage.Writer) {
		done(w.Unschedule([]int64{1}))
		same(t, "first", one(w.Schedule(plain("q", noon))), 1)
		same(t, "id of an item", one(w.Insert(letter("q", "1", noon))), 1)
		same(t, "second", one(w.Schedule(plain("q", noon))), 2)
		done(w.Unschedule([]int64{1, 2}))
	})
	s.reopen()
	s.update(func(w storage.Writer) { same(t, "after all are gone", one(w.Schedule(plain("q", noon))), 3) })
}

// Rules: TIME-3.1, TIME-3.2
func testRipe(t *testing.T, f Factory) {
	s := newSite(t, f)
	var due, coming, named inbox.Scheduled
	s.update(func(w storage.Writer) {
		coming = schedule(w, waiting("q", noon+1))
		due = schedule(w, waiting("q", noon))
		named = schedule(w, plain("q", noon+2)) // for a time, not after a delay
		schedule(w, waiting("other", noon))
	})

	ripe := func(at, after int64, limit int) storage.ScheduleQuery {
		return storage.ScheduleQuery{Queue: "q", DueBy: &inbox.DueBy{AtMost: at, MadeAfter: after}, Limit: limit}
	}
	s.view(func(r storage.Reader) {
		same(t, "none yet", scheduled(r, ripe(noon-1, noon, 0)), nil)
		same(t, "at the second", scheduled(r, ripe(noon, noon, 0)), []inbox.Scheduled{due})
		same(t, "made later", scheduled(r, ripe(noon-1, noon-60, 0)), []inbox.Scheduled{coming})
		same(t, "made later still", scheduled(r, ripe(0, 0, 0)), []inbox.Scheduled{due, coming})
		same(t, "either", scheduled(r, ripe(noon+2, 0, 0)), []inbox.Scheduled{due, coming, named})
		same(t, "the first", scheduled(r, ripe(noon+2, 0, 1)), []inbox.Scheduled{due})

		last := ripe(noon+1, noon, 1)
		last.Descending = true
		same(t, "the last", scheduled(r, last), []inbox.Scheduled{coming})
	})
}

// Rules: TIME-5.1
func testWaitingDedupe(t *testing.T, f Factory) {
	s := newSite(t, f)
	waits := inbox.Dedupe{Queue: "q", ID: "d", Scheduled: 7, At: noon}
	stored := inbox.Dedupe{Queue: "q", ID: "e", Item: 7, At: noon}
	s.update(func(w storage.Writer) { done(w.PutDedupe(waits)); done(w.PutDedupe(stored)) })
	s.view(func(r storage.Reader) {
		same(t, "of what waits", found(r.Dedupe("q", "d")), &waits)
		same(t, "of an item", found(r.Dedupe("q", "e")), &stored)
	})
	waits.Item, waits.Scheduled = 9, 0
	s.update(func(w storage.Writer) { done(w.PutDedupe(waits)) })
	s.view(func(r storage.Reader) { same(t, "of what was released", found(r.Dedupe("q", "d")), &waits) })
}

// Rules: TIME-5.2
func testExtendedDedupe(t *testing.T, f Factory) {
	const before, lastToKeep = noon + 1, noon + 1 + inbox.DedupeTTL
	messages := []inbox.Scheduled{
		{Dedupe: "waits", At: lastToKeep},
		{Dedupe: "due", At: lastToKeep - 1},
		{Dedupe: "delayed", At: lastToKeep + inbox.DedupeMargin, Delayed: true, MadeAt: noon},
		{Dedupe: "delay ends", At: lastToKeep + inbox.DedupeMargin - 1, Delayed: true, MadeAt: noon},
		{Dedupe: "overtaken", At: lastToKeep, Delayed: true, MadeAt: storage.OvertakenMadeAt},
	}
	kept := []inbox.Dedupe{
		{Queue: "q", ID: "waits", Scheduled: 1, At: noon},
		{Queue: "q", ID: "delayed", Scheduled: 3, At: noon},
		{Queue: "q", ID: "overtaken", Scheduled: 5, At: noon},
	}
	forgotten := []inbox.Dedupe{
		{Queue: "q", ID: "due", Scheduled: 2, At: noon},
		{Queue: "q", ID: "delay ends", Scheduled: 4, At: noon},
		{Queue: "q", ID: "cancelled", Scheduled: 9, At: noon},
		{Queue: "q", ID: "not the message's", Scheduled: 1, At: noon},
		{Queue: "r", ID: "waits", Scheduled: 1, At: noon},
		{Queue: "q", ID: "item", Item: 1, At: noon},
	}
	s := newSite(t, f)
	s.update(func(w storage.Writer) {
		for _, message := range messages {
			message.Queue, message.Payload = "q", []byte("1")
			one(w.Schedule(message))
		}
		done(w.PutDedupe(append(forgotten, kept...)...))
	})

	for range len(forgotten) + len(kept) { // a record that stays must not use up the limit again
		s.update(func(w storage.Writer) { done(w.ForgetDedupes(before, 1)) })
	}

	s.view(func(r storage.Reader) {
		for _, record := range kept {
			record.At = before
			same(t, record.ID, found(r.Dedupe("q", record.ID)), &record)
		}
		for _, record := range forgotten {
			same(t, record.ID+" in "+record.Queue, found(r.Dedupe(record.Queue, record.ID)), nil)
		}
	})
}

// Rules: TIME-6.1
func testExpiry(t *testing.T, f Factory) {
	s := newSite(t, f)
	ever := letter("q", "1", noon)
	ends := keyed(letter("q", "2", noon), "k")
	ends.ExpiresAt = noon + 60
	s.update(func(w storage.Writer) { ever = insert(w, ever) })
	s.update(func(w storage.Writer) { ends = insert(w, ends); ever.ID = 1 })

	key := "k"
	s.view(func(r storage.Reader) {
		same(t, "one that stays", found(r.Item(1)), &ever)
		same(t, "one that expires", found(r.Item(2)), &ends)
		same(t, "scanned", all(r, storage.Scan{Queue: "q"}), []inbox.Item{ever, ends})
		same(t, "by key", all(r, storage.Scan{Queue: "q", Key: &key, Descending: true}), []inbox.Item{ends})
		head := inbox.Item{ID: 2, Queue: "q", CreatedAt: noon, ExpiresAt: noon + 60}
		same(t, "a head", all(r, storage.Scan{Queue: "q", After: 1, HeadsOnly: true}), []inbox.Item{head})
		same(t, "expiries", one(r.Expiries([]int64{1, 2, 3})), map[int64]int64{2: noon + 60})
		same(t, "no expiries", one(r.Expiries(nil)), nil)
	})

	s.update(func(w storage.Writer) { done(w.Remove("q", []int64{1, 2})) })
	s.view(func(r storage.Reader) {
		same(t, "expiries of what is gone", one(r.Expiries([]int64{2})), nil)
		same(t, "expired of what is gone", one(r.Expired("q", math.MaxInt32, 9)), nil)
	})
}

// Rules: TIME-8.1
func testExpired(t *testing.T, f Factory) {
	s := newSite(t, f)
	s.update(func(w storage.Writer) {
		for _, until := range []int64{0, 50, 10, 40, 10} {
			item := letter("q", "1", noon)
			item.ExpiresAt = until
			insert(w, item)
		}
		item := letter("other", "1", noon)
		item.ExpiresAt = 5
		insert(w, item)
	})

	s.view(func(r storage.Reader) {
		same(t, "none", one(r.Expired("q", 9, 9)), nil)
		same(t, "at the second", one(r.Expired("q", 10, 9)), []int64{3, 5})
		same(t, "by id", one(r.Expired("q", 50, 9)), []int64{2, 3, 4, 5})
		same(t, "those that expire first", one(r.Expired("q", 50, 3)), []int64{3, 4, 5})
		same(t, "absent queue", one(r.Expired("absent", 50, 3)), nil)
	})
}

// Rules: VIEW-7.1
func testFirstSince(t *testing.T, f Factory) {
	s := newSite(t, f)
	s.update(func(w storage.Writer) {
		insert(w, letter("other", "1", noon+9))
		for _, created := range []int64{noon, noon + 5, noon - 5, noon + 7} {
			insert(w, letter("q", "1", created))
		}
	})
	s.view(func(r storage.Reader) {
		for since, want := range map[int64]int64{0: 2, noon: 2, noon + 1: 3, noon + 5: 3, noon + 6: 5, noon + 8: 0} {
			same(t, fmt.Sprintf("since %d", since), one(r.FirstSince("q", since)), want)
		}
		same(t, "absent queue", one(r.FirstSince("absent", 0)), 0)
	})
}

// schedule schedules a random message.
func (s *script) schedule(w storage.Writer) {
	message := inbox.Scheduled{Queue: s.queue(), Key: s.key(), At: s.time(), Payload: fmt.Appendf(nil, `{"n":%d}`, s.rng.IntN(1000))}
	if s.rng.IntN(2) == 0 {
		message.Delayed, message.MadeAt = true, s.time()
	}
	if s.rng.IntN(3) == 0 {
		message.Dedupe, message.ExpiresAt = pick(s, ids()), s.time()
		done(w.PutDedupe(inbox.Dedupe{Queue: message.Queue, ID: message.Dedupe, Scheduled: 1 + s.small(), At: s.time()}))
	}
	message.Number = one(w.Schedule(message))
	s.note("Schedule %s", written(message))
}

func (s *script) unschedule(w storage.Writer) {
	numbers := []int64{s.rng.Int64N(20), s.rng.Int64N(20)}
	s.note("Unschedule %v", numbers)
	done(w.Unschedule(numbers))
}

// askExtras asks one random thing about scheduled messages and expiry.
func (s *script) askExtras(r storage.Reader) {
	queue := s.queue()
	switch s.rng.IntN(4) {
	case 0:
		ripe := inbox.DueBy{AtMost: s.time(), MadeAfter: s.time()}
		s.note("Scheduled and due in %q %v: %s", queue, ripe, written(list(scheduled(r, storage.ScheduleQuery{Queue: queue, DueBy: &ripe, Limit: int(s.small()), Descending: ripe.AtMost%2 == 0}))))
	case 1:
		query := storage.ScheduleQuery{Number: s.small(), Limit: int(s.small()), HeadsOnly: s.rng.IntN(2) == 0}
		s.note("Scheduled %+v: %s", query, written(list(scheduled(r, query))))
	case 2:
		at, limit := s.time(), 1+s.rng.IntN(3)
		s.note("Expired in %q by %d, %d: %v", queue, at, limit, one(r.Expired(queue, at, limit)))
	case 3:
		since := s.time()
		s.note("FirstSince in %q since %d: %d", queue, since, one(r.FirstSince(queue, since)))
	}
}
