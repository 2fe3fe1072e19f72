package sqltest

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/tundish-go/tundish/adapters/internal/sqlstore"
	"github.com/tundish-go/tundish/adapters/internal/sqlstore/schema"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/lib/migration"
	"github.com/tundish-go/tundish/internal/lib/win"
	"github.com/tundish-go/tundish/ports/storage"
)

// Rules: STO-6.10, STO-6.11
func testUpgrade(t *testing.T, opener Opener) {
	for version, parts := range map[int64]string{2: "failures", 3: "outbox failures", 4: "outbox times failures", 5: "outbox times lines failures"} {
		p := oldSchemaPlace(t, opener, version)
		p.raw(t, "CREATE INDEX lease_attempted ON lease (subscription_id, attempts) WHERE parked = 0 AND attempts <> 0")
		before, kept := p.dumpAll(t), p.oldCopy(version)
		var told notices
		store := p.store(t, told.options())
		requireOldRows(t, store)
		requireSound(t, store)
		must(t, store.Close())

		same(t, "the version", p.version(t), latestVersion())
		same(t, "the parts", partsOf(t, p.path), parts)
		same(t, "the counters", p.ask(t, "SELECT group_concat(name || '=' || value) FROM counter"), "delivery:ann=7,states=8")
		same(t, "the index's last column", p.ask(t, "SELECT name FROM pragma_index_info('lease_attempted') ORDER BY seqno DESC LIMIT 1"), "owner")
		same(t, "the copy", kept.dumpAll(t), before)
		if !hasMode(t, kept.path, 0o600) {
			t.Errorf("the copy has mode %v", mode(t, kept.path))
		}
		want := fmt.Sprintf("upgraded the database %s from schema %d to %d; the old one is kept in %s", win.Quote(p.path), version, schema.Latest, win.Quote(kept.path))
		same(t, "the notices", told, notices{want})
	}
}

// Rules: STO-6.10
func testUpgradedSchemaIsFresh(t *testing.T, opener Opener) {
	released := NewPlace(t, opener)
	writeSchema2(t, released.path)
	places := []Place{oldPlace(t, opener), released}
	for version := int64(schema.First); version < schema.Latest; version++ {
		places = append(places, oldSchemaPlace(t, opener, version))
	}

	for _, p := range places {
		from := p.version(t)
		must(t, p.readOnce(t))
		same(t, "the version after "+from, p.version(t), latestVersion())

		fresh := NewPlace(t, opener)
		store := fresh.store(t, sqlstore.Options{})
		must(t, publish(t.Context(), store))
		for _, use := range partUses() {
			if strings.Contains(partsOf(t, p.path), use.part.String()) {
				must(t, use.create(t.Context(), store))
			}
		}
		must(t, store.Close())
		same(t, "the objects after "+from, p.objects(t), fresh.objects(t))
	}

	// Check and Restore rely on the list that package schema reads from its files.
	var listed []string
	for _, part := range schema.Parts() {
		for _, object := range part.Objects(schema.Latest) {
			listed = append(listed, fmt.Sprintf("('%s', '%s', '%s')", object.Kind, object.Name, object.Table))
		}
	}
	unlisted := fmt.Sprintf("SELECT COALESCE(group_concat(name), '') FROM sqlite_schema WHERE (type, name, tbl_name) NOT IN (VALUES %s) AND name NOT GLOB 'sqlite_*'",
		strings.Join(listed, ", "))
	same(t, "the unlisted objects", places[len(places)-1].ask(t, unlisted), "")
}

// Rules: STO-6.11
func testUpgradeDamagedStates(t *testing.T, opener Opener) {
	p := oldSchemaPlace(t, opener, 2)
	p.raw(t, "INSERT INTO lease VALUES (1, 1, 'bob', 0, 0, 2, 1), (1, 2, 'bob', 0, 0, 2, 1);"+
		oldStateRow("damaged data\t3\t!not base64", 0)+
		oldStateRow("damaged name only", 0)+
		oldStateRow("damaged tab\t3 e30=", 0)+
		oldState("damaged twice", 1, "first", 0)+oldState("damaged twice", 2, "second", 0)+
		oldStateRow("damaged version\tx\te30=", 5000)+
		oldStateRow("failure/paused 1\t1\t!not base64", 0)+
		oldState("failure/paused 2", 1, "{not JSON", 0)+
		oldStateRow("failure/paused/jobs\t?", 0))

	store := p.store(t, new(notices).options())
	defer store.Close()
	must(t, store.View(t.Context(), func(r storage.Reader) error {
		requireStates(t, r, "damaged", []inbox.State{
			{Name: "damaged data", Version: 3, Data: []byte("!not base64")},
			{Name: "damaged name only", Version: 1},
			{Name: "damaged tab", Version: 1, Data: []byte("3 e30=")},
			{Name: "damaged twice", Version: 1, Data: []byte("first")},
			{Name: "damaged version", Version: 1, Data: []byte("{}"), ExpiresAt: 5},
		})
		return nil
	}))

	const errorsOfJobs = "SELECT group_concat(error, '; ') FROM (SELECT error FROM tundish_failure ORDER BY subscription_id, item_id)"
	same(t, "the errors", p.ask(t, errorsOfJobs), "the stored error was damaged; the stored error was damaged; the account is closed")
	same(t, "the pauses", p.ask(t, "SELECT SUM(paused) FROM subscription"), "2")
}

// Rules: STO-6.11
func testUpgradeManyStates(t *testing.T, opener Opener) {
	p := oldSchemaPlace(t, opener, 2)
	p.raw(t, `
WITH RECURSIVE numbers (n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM numbers WHERE n < 1000)
INSERT INTO counter SELECT 'state:many/' || n || char(9) || n || char(9) || 'e30=', 0 FROM numbers`)
	must(t, p.readOnce(t))
	same(t, "the states", p.ask(t, "SELECT COUNT(*) FROM tundish_state WHERE name = 'many/' || version AND data = CAST('{}' AS BLOB)"), "1000")
}

// oldPrompt stores an entry in the outbox of schemas 3 to 5.
const oldPrompt = `
INSERT INTO outbox_entry VALUES (5, 'ob_1', 'w', 's', 'pending', 1, '', 0, 0, 0, -62135596800000, 0, 0, -62135596800000, 1000000,
  -62135596800000, 0, '', '', '', '', '', '', '', '', 1, '', 'hello');`

// Rules: STO-6.16
func testUpgradeBesideApplication(t *testing.T, opener Opener) {
	p := oldSchemaPlace(t, opener, 3)
	p.raw(t, oldPrompt+`
CREATE TABLE app_ticket (id INTEGER PRIMARY KEY AUTOINCREMENT, prompt TEXT REFERENCES outbox_entry (id) ON DELETE CASCADE);
CREATE TABLE state (name); CREATE TABLE failure (name); CREATE TABLE line (cents);
CREATE INDEX app_by_user ON outbox_entry (user_id);
CREATE TRIGGER app_log AFTER INSERT ON outbox_entry BEGIN INSERT INTO app_ticket (prompt) VALUES (new.id); END;
CREATE VIEW app_prompts AS SELECT id FROM outbox_entry;
CREATE VIEW app_broken AS SELECT * FROM app_missing;
INSERT INTO app_ticket VALUES (7, 'ob_1'); INSERT INTO state VALUES ('Ohio'); INSERT INTO line VALUES (100)`)
	const application = `
SELECT (SELECT group_concat(sql) FROM (SELECT sql FROM sqlite_schema WHERE name GLOB 'app_*' ORDER BY name))
  || (SELECT group_concat(id || prompt) FROM app_ticket) || (SELECT seq FROM sqlite_sequence WHERE name = 'app_ticket')
  || (SELECT id FROM app_prompts) || (SELECT name FROM state) || (SELECT cents FROM line)`
	before := p.ask(t, application)

	must(t, p.readOnce(t))
	same(t, "the version", p.version(t), latestVersion())
	same(t, "the application's objects and rows", p.ask(t, application), before)
}

// requirePending demands that err is about a migration that has not happened, and that the place is as before.
func requirePending(t *testing.T, p Place, before string, err error, cause migration.Cause, words string) {
	t.Helper()
	pending, ok := errors.AsType[*migration.PendingError](err)
	if !ok || pending.Cause != cause || !strings.Contains(err.Error(), words) || !strings.Contains(err.Error(), win.Quote(p.path)) {
		t.Errorf("got %v; want a pending migration with cause %d, the path and %q", err, cause, words)
	}
	same(t, "the database", p.dumpAll(t), before)
	if copies, _ := filepath.Glob(filepath.Join(filepath.Dir(p.path), "*.*.*")); len(copies) > 0 {
		t.Errorf("the migration has left %q", copies)
	}
}

// Rules: STO-3.3
func testUpgradeClash(t *testing.T, opener Opener) {
	p := oldSchemaPlace(t, opener, 2)
	p.raw(t, "CREATE TABLE tundish_state (mine); INSERT INTO tundish_state VALUES (1)")
	before := p.dumpAll(t)
	requirePending(t, p, before, p.readOnce(t), migration.Failed, "the table tundish_state, and needs that name; rename")
}

// Rules: STO-6.13
func testUpgradePolicy(t *testing.T, opener Opener) {
	p := oldSchemaPlace(t, opener, 4)
	before := p.dumpAll(t)
	info, err := os.Stat(p.path)
	must(t, err)
	read := func(ctx context.Context, policy migration.Policy) error {
		store := p.store(t, sqlstore.Options{Migration: policy})
		_, err := count(ctx, store)
		return errors.Join(err, store.Close())
	}

	requirePending(t, p, before, read(t.Context(), migration.Policy{MaxBytes: info.Size() - 1}), migration.TooLarge, " check")
	requirePending(t, p, before, read(t.Context(), migration.Policy{Deadline: time.Now()}), migration.OutOfTime, " check")
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	requirePending(t, p, before, read(&steppedContext{Context: ctx, remaining: 30, act: cancel}, migration.Policy{}), migration.OutOfTime, " check")

	must(t, os.WriteFile(p.oldCopy(4).path, []byte("an earlier copy"), 0o600))
	var results []migration.Result
	done := func(result migration.Result) { results = append(results, result) }
	must(t, read(t.Context(), migration.Policy{MaxBytes: info.Size(), Deadline: time.Now().Add(time.Hour), Done: done}))
	must(t, read(t.Context(), migration.Policy{MaxBytes: 1, Deadline: time.Now(), Done: done})) // no limit applies any more
	second := strings.TrimSuffix(p.oldCopy(4).path, ".db") + "-2.db"
	same(t, "the results", results, []migration.Result{{Path: p.path, Copy: second, From: 4, To: schema.Latest}})
	same(t, "the earlier copy", ignore(t)(os.ReadFile(p.oldCopy(4).path)), []byte("an earlier copy"))
}

// oldLaneLease returns the statement that stores a lease of two hours, which ends after the given time.
func oldLaneLease(endsIn time.Duration) string {
	return fmt.Sprintf("INSERT INTO outbox_lane VALUES ('w', 's', 0, %d, %d, 0, 'token', 'worker-7', 'ob_1');",
		time.Now().Add(endsIn).UnixMilli(), (2 * time.Hour).Milliseconds())
}

// Rules: STO-6.12
func testUpgradeLiveSend(t *testing.T, opener Opener) {
	p := oldSchemaPlace(t, opener, 3)
	p.raw(t, oldPrompt+oldLaneLease(time.Hour))
	before, err := p.dumpAll(t), p.readOnce(t)
	requirePending(t, p, before, err, migration.LiveSend, `the outbox worker "worker-7"`)
	same(t, "the code", domain.CodeOf(err), domain.Busy)

	for name, endsIn := range map[string]time.Duration{"expired": -time.Second, "from a clock that was a year ahead": 365 * 24 * time.Hour} {
		p := oldSchemaPlace(t, opener, 3)
		p.raw(t, oldPrompt+oldLaneLease(endsIn))
		if err := p.readOnce(t); err != nil {
			t.Errorf("with a lease %s: %v", name, err)
		}
		same(t, "the lease's owner", p.ask(t, "SELECT owner FROM outbox_lane"), "worker-7")
	}
}

// Rules: CARE-4.5
func testVacuumNamesOldCopy(t *testing.T, opener Opener) {
	p := oldSchemaPlace(t, opener, 2)
	must(t, p.readOnce(t))
	var told notices
	store := p.store(t, told.options())
	defer store.Close()

	ignore(t)(store.Vacuum(t.Context()))
	must(t, os.Remove(p.oldCopy(2).path))
	ignore(t)(store.Vacuum(t.Context()))
	if len(told) != 1 || !strings.Contains(told[0], "deleted data may still be in "+win.Quote(p.oldCopy(2).path)) {
		t.Errorf("the notices are %q", told)
	}
}
