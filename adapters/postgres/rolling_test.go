package postgres_test

import (
	"bytes"
	"context"
	"fmt"
	"io/fs"
	"strings"
	"sync"
	"testing"
	"testing/fstest"

	"github.com/tundish-go/tundish/adapters/postgres"
	"github.com/tundish-go/tundish/adapters/postgres/internal/schema"
	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/app/outbox"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/ports/storage"
)

// nextRelease returns the schema of a later release that has one more migration, and leaves today's programs running.
func nextRelease(t *testing.T, migration string) schema.Release {
	t.Helper()
	release := schema.Current()
	release.Version++
	files := fstest.MapFS{fmt.Sprintf("%04d.sql", release.Version): {Data: []byte(migration)}}
	err := fs.WalkDir(release.Files, ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		data, err := fs.ReadFile(release.Files, name)
		files[name] = &fstest.MapFile{Data: data}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	release.Files = files
	return release
}

// addColumns is a migration that adds a column to every table.
const addColumns = `
DO $$ DECLARE _table name; BEGIN
  FOR _table IN SELECT tablename FROM pg_tables WHERE schemaname = current_schema() LOOP
    EXECUTE format('ALTER TABLE %I ADD later bigint NOT NULL DEFAULT 7', _table);
  END LOOP;
END $$;`

func openAs(t *testing.T, address string, release schema.Release) *postgres.Store {
	t.Helper()
	store, err := postgres.OpenAs(address, release)
	if err != nil {
		t.Fatal(err)
	}
	postgres.LetWritersIdle(store)
	t.Cleanup(func() { _ = store.Close() })
	return store
}

// Rules: OUT-20.3, PG-12.4, PG-12.6
func TestALaterCompatibleReleaseRollsOutBesideThisOne(t *testing.T) {
	next := nextRelease(t, addColumns+"CREATE TABLE tundish_later (n bigint PRIMARY KEY);")
	poll := next.Files.(fstest.MapFS)["functions/tundish_poll.sql"]
	poll.Data = bytes.Replace(poll.Data, []byte("\nBEGIN\n"), []byte("\nBEGIN -- a later body\n"), 1)

	owner := direct(t).(place)
	newClient(t, owner.address).mustSetOrder(t, true)
	member := owner.asMember(t)
	running, sent := newClient(t, member.address), 0
	work := func() {
		for range 20 { // often enough for its statements to be prepared
			running.publish(t)
			must(running.prompts.Accept(t.Context(), "w", "s", "", "", "text", nil))
			must(running.prompts.RunOnce(t.Context(), func(context.Context, string, string, outbox.Entry) error { sent++; return nil }))
		}
		running.handleJobs(t, 20)
	}
	work()

	expectNotPrepared(t, "a member with the later release", insert(t, openAs(t, member.address, next)))
	var replicas sync.WaitGroup
	for range 4 {
		store := openAs(t, owner.address, next)
		replicas.Go(func() {
			if err := store.Update(t.Context(), func(storage.Writer) error { return nil }); err != nil {
				t.Error(err)
			}
		})
	}
	replicas.Wait()

	work()
	running.wantFindings(t)
	member.useEverything(t)
	if err := insert(t, openAs(t, member.address, next)); err != nil || sent != 40 {
		t.Errorf("%d prompts were sent, and a member with the later release gets %v", sent, err)
	}
	b := newBusy(t, member.address, app.Options{})
	if n := b.fewest(func() app.Message { return app.Message{} }); n != 1 {
		t.Errorf("a publish of this release takes %d round trips, want 1", n)
	}

	if done := owner.prepare(t); done.From != next.Version || done.To != next.Version {
		t.Errorf("this release prepares the later schema: %+v", done)
	}
	owner.expectValue(t, "SELECT (version, oldest_client, later) FROM @.tundish", fmt.Sprintf("(%d,%d,7)", next.Version, next.OldestClient))
	owner.expectValue(t, "SELECT prosrc ~ 'a later body' FROM pg_proc WHERE oid = '@.tundish_poll'::regproc", "t")
	owner.expectValue(t, "SELECT has_table_privilege('member_@', '@.tundish_later', 'INSERT')", "t")
}

// Rules: PG-12.4
func TestALaterIncompatibleReleaseStopsThisOneByName(t *testing.T) {
	for change, migration := range map[string]string{
		"only the number": "",
		"other objects":   "ALTER TABLE counter RENAME pull TO pulls; ALTER TABLE item RENAME TO items; DROP PROCEDURE tundish_group_commit;",
	} {
		t.Run(change, func(t *testing.T) {
			next := nextRelease(t, migration)
			next.OldestClient = next.Version
			p := direct(t).(place)
			running, later, ctx := newClient(t, p.address), openAs(t, p.address, next), t.Context()
			running.publish(t)
			running.publish(t) // its next publish is optimistic

			expectNotPrepared(t, "the owner's write with the later release", insert(t, later))
			running.publish(t)
			must(later.Prepare(ctx))

			before := p.fingerprint(t)
			for _, c := range []client{running, newClient(t, p.address)} {
				for call, err := range map[string]error{
					"a read":    c.store.View(ctx, func(storage.Reader) error { return nil }),
					"a publish": onlyError(c.Publish(ctx, app.Message{Queue: "q", Payload: []byte("1")})),
					"a prompt":  onlyError(c.prompts.Accept(ctx, "w", "s", "", "", "text", nil)),
					"Prepare":   onlyError(c.store.Prepare(ctx)),
				} {
					if domain.CodeOf(err) != domain.Newer || !strings.HasSuffix(err.Error(), "install a newer tundish") {
						t.Errorf("%s: %v", call, err)
					}
				}
			}
			if p.fingerprint(t) != before {
				t.Error("the refused calls have changed the schema")
			}
		})
	}
}
