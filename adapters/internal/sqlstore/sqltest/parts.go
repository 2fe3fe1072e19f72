package sqltest

import (
	"cmp"
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/adapters/internal/sqlstore"
	"github.com/tundish-go/tundish/adapters/internal/sqlstore/schema"
	"github.com/tundish-go/tundish/adapters/internal/sqlstore/sqltest/faultdrv"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// schedule has a message wait in queue q.
func schedule(ctx context.Context, store storage.Store) (number int64, err error) {
	err = store.Update(ctx, func(w storage.Writer) error {
		number, err = w.Schedule(inbox.Scheduled{Queue: "q", Payload: []byte("1"), At: 5000})
		return err
	})
	return number, err
}

// partsOf returns the optional parts whose tables the file has, such as "outbox times".
func partsOf(t testing.TB, path string) string {
	t.Helper()
	var names []string
	for _, part := range schema.Parts()[1:] {
		if table, _ := part.Marker(); askRaw(t, path, "SELECT COUNT(*) FROM sqlite_schema WHERE name = '"+table+"'") == "1" {
			names = append(names, part.String())
		}
	}
	return strings.Join(names, " ")
}

// testTimesPart schedules the first message of a new file and of a migrated one. What was there stays, and
// a transaction that only reads, or is rolled back, adds nothing.
// Rules: TIME-10.1
func testTimesPart(t *testing.T, opener Opener) {
	for _, p := range []Place{NewPlace(t, opener), migratedPlace(t, opener)} {
		store := p.store(t, sqlstore.Options{})
		must(t, publish(t.Context(), store))
		before := dumpInbox(t, p.path)
		must(t, store.View(t.Context(), func(r storage.Reader) error { return lookAtTimes(t, r) }))

		gone := errors.New("rolled back")
		err := store.Update(t.Context(), func(w storage.Writer) error {
			must(t, w.Unschedule([]int64{1}))
			_, err := w.Insert(inbox.Item{Queue: "q", Payload: []byte("1"), ExpiresAt: 5000})
			return errors.Join(gone, err)
		})
		if !errors.Is(err, gone) {
			t.Errorf("the transaction returned %v", err)
		}
		same(t, "the parts after a rollback", partsOf(t, p.path), "")

		number, err := schedule(t.Context(), store)
		must(t, err)
		must(t, store.Update(t.Context(), func(w storage.Writer) error { return w.Unschedule([]int64{number}) }))
		requireSound(t, store)
		same(t, "the parts", partsOf(t, p.path), "times")
		same(t, "the inbox", dumpInbox(t, p.path), before)

		must(t, publish(t.Context(), store))
		must(t, store.Close())
	}
}

// requireSound fails the test if Check finds anything.
func requireSound(t *testing.T, store *sqlstore.Store) {
	t.Helper()
	if findings, err := store.Check(t.Context()); len(findings) > 0 || err != nil {
		t.Errorf("Check finds %q, %v", findings, err)
	}
}

// partUse creates a part, and asks whether a store sees what was stored in it.
type partUse struct {
	part   schema.Part
	create func(context.Context, *sqlstore.Store) error
	isSeen func(context.Context, *sqlstore.Store) (bool, error)
}

func partUses() []partUse {
	update := func(fn func(storage.Writer) error) func(context.Context, *sqlstore.Store) error {
		return func(ctx context.Context, store *sqlstore.Store) error { return store.Update(ctx, fn) }
	}
	view := func(fn func(storage.Reader) (bool, error)) func(context.Context, *sqlstore.Store) (bool, error) {
		return func(ctx context.Context, store *sqlstore.Store) (isSeen bool, err error) {
			err = store.View(ctx, func(r storage.Reader) (err error) {
				isSeen, err = fn(r)
				return err
			})
			return isSeen, err
		}
	}

	return []partUse{
		{
			part:   schema.Outbox,
			create: func(ctx context.Context, store *sqlstore.Store) error { return enter(ctx, store) },
			isSeen: func(ctx context.Context, store *sqlstore.Store) (bool, error) {
				seq, err := store.LastSeq(ctx)
				return seq > 0, err
			},
		},
		{
			part: schema.Times,
			create: func(ctx context.Context, store *sqlstore.Store) error {
				_, err := schedule(ctx, store)
				return err
			},
			isSeen: view(func(r storage.Reader) (bool, error) {
				counts, err := r.ScheduledCounts()
				return len(counts) > 0, err
			}),
		},
		{
			part:   schema.Lines,
			create: update(createLines),
			isSeen: view(func(r storage.Reader) (bool, error) { return r.Lines() != nil, nil }),
		},
		{
			part: schema.Failures,
			create: update(func(w storage.Writer) error {
				failure := inbox.Failure{Subscription: "s", Item: 1, Attempt: 1, Kind: inbox.FailedWithError, Error: "it failed"}
				return cmp.Or(w.PutSubscription(inbox.NewSubscription("s", inbox.DefaultRules("q"), 0)), w.AddFailure(failure))
			}),
			isSeen: view(func(r storage.Reader) (bool, error) {
				failures, err := r.Failures([]int64{1})
				return len(failures) > 0, err
			}),
		},
	}
}

// testPartsAreNoticed creates each part while another store has found it missing, once or several times.
// Rules: STO-3.4
func testPartsAreNoticed(t *testing.T, opener Opener) {
	for _, use := range partUses() {
		for _, looks := range []int{1, 3} {
			p := NewPlace(t, opener)
			creator, reader := p.store(t, sqlstore.Options{}), p.store(t, sqlstore.Options{})
			must(t, publish(t.Context(), creator))
			for range looks {
				same(t, "seen before its creation: "+use.part.String(), ignore(t)(use.isSeen(t.Context(), reader)), false)
			}

			must(t, use.create(t.Context(), creator))
			same(t, "the parts", partsOf(t, p.path), use.part.String())
			same(t, "seen after its creation: "+use.part.String(), ignore(t)(use.isSeen(t.Context(), reader)), true)
			requireSound(t, reader)
			must(t, errors.Join(creator.Close(), reader.Close()))
		}
	}
}

// Rules: STO-3.4
func testPartAfterRollback(t *testing.T, opener Opener) {
	p := NewPlace(t, opener)
	store := p.store(t, sqlstore.Options{})
	defer store.Close()
	must(t, publish(t.Context(), store))

	gone := errors.New("rolled back")
	err := store.Update(t.Context(), func(w storage.Writer) error { return cmp.Or(w.CreateLines(), gone) })
	if !errors.Is(err, gone) {
		t.Fatal(err)
	}
	must(t, store.View(t.Context(), func(r storage.Reader) error {
		same(t, "the store has lines", r.Lines() != nil, false)
		return nil
	}))
}

// Rules: STO-3.3, STO-3.4
func testPartLookalikes(t *testing.T, opener Opener) {
	p := NewPlace(t, opener)
	store := p.store(t, sqlstore.Options{})
	defer store.Close()
	must(t, publish(t.Context(), store))
	p.raw(t, `
CREATE TABLE scheduled (id, at_ms); CREATE TABLE line (item_id, cents); CREATE TABLE outbox_entry (seq, id);
INSERT INTO scheduled VALUES (1, 1); INSERT INTO outbox_entry VALUES (1, 1)`)

	for _, use := range partUses() {
		same(t, "seen: "+use.part.String(), ignore(t)(use.isSeen(t.Context(), store)), false)
	}
	requireSound(t, store)
}

// lookAtTimes asks everything of a reader that the part "times" could answer.
func lookAtTimes(t *testing.T, r storage.Reader) error {
	t.Helper()
	counts, err := r.ScheduledCounts()
	ids, err2 := r.Expired("q", 1<<40, 10)
	expiries, err3 := r.Expiries([]int64{1})
	err4 := r.Scheduled(storage.ScheduleQuery{}, func(inbox.Scheduled) (bool, error) { return false, errors.New("something waits") })
	if len(counts)+len(ids)+len(expiries) > 0 {
		t.Errorf("found %v, %v, %v", counts, ids, expiries)
	}
	return errors.Join(err, err2, err3, err4)
}

// testTimesRace makes the tables in many processes at once.
// Rules: TIME-10.1
func testTimesRace(t *testing.T, opener Opener) {
	p := migratedPlace(t, opener)
	before := dumpInbox(t, p.path)
	race(t, 8, "schedule", p.path)
	if got := p.ask(t, "SELECT COUNT(*) || ' ' || MAX(id) FROM scheduled"); got != "8 8" {
		t.Errorf("count and highest number are %s", got)
	}
	p.raw(t, "DELETE FROM scheduled")
	same(t, "the inbox", dumpInbox(t, p.path), before)
}

// testTimesCut cuts the unit of work that makes the tables short at every operation
// of the driver: the part is missing until the commit, and has the
// message from then on.
func testTimesCut(t *testing.T, f Faulty) {
	want := "no part"
	for at := 0; ; at++ {
		path := migratedPlace(t, f.opener()).path

		plan := faultdrv.New()
		plan.Arm(faultdrv.Fault{At: at, Err: errors.New("something went wrong")})
		store, err := f.open(t.Context(), plan, path, sqlstore.Options{})
		must(t, err)
		_, err = schedule(t.Context(), store)
		plan.Disarm()
		struck := plan.Struck()
		must(t, store.Close())

		got := "no part"
		if partsOf(t, path) == "times" {
			got = askRaw(t, path, "SELECT COUNT(*) FROM scheduled") + " message"
		}
		wanted := want
		if err == nil && strings.HasPrefix(struck, "close ") {
			wanted = "1 message" // what is closed is done with, and nobody asks
		}
		if struck != "" && got != wanted {
			t.Errorf("%s: the file has %s, want %s (%v)", struck, got, wanted, err)
		}

		if struck == "exec COMMIT" {
			want = "1 message"
		}
		if struck == "" {
			if want != "1 message" || err != nil {
				t.Errorf("the last of %d operations was reached without a commit: %v", at, err)
			}
			return
		}
	}
}
