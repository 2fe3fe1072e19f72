package sqltest

import (
	"encoding/base64"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/tundish-go/tundish/adapters/internal/sqlstore/schema"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// This file builds the databases of schemas 2 to 5, from which the tests of the migration start. The programs'
// tests do the same with files that the releases themselves have written.

// oldState returns the statement that stores a state as those schemas did.
func oldState(name string, version int64, data string, expiresMS int64) string {
	return oldStateRow(fmt.Sprintf("%s\t%d\t%s", name, version, base64.StdEncoding.EncodeToString([]byte(data))), expiresMS)
}

func oldStateRow(fields string, expiresMS int64) string {
	return fmt.Sprintf("INSERT INTO counter VALUES ('state:%s', %d);\n", fields, expiresMS)
}

// oldRows has three items in the queue q. The subscription "paused" is paused, and item 2 is a dead letter of "jobs".
func oldRows() string {
	rules := inbox.DefaultRules("q")
	rules.Share, rules.Consume = inbox.One, inbox.OnAck
	return fmt.Sprintf(`
INSERT INTO queue VALUES (1, 'q', 3, 3, 4);
INSERT INTO item VALUES (1, 1, 1, 1000000, NULL, '1'), (2, 1, 2, 1000000, NULL, '2'), (3, 1, 3, 1000000, NULL, '3');
INSERT INTO subscription (id, name, queue_id, rules) VALUES (1, 'paused', 1, '%[1]s'), (2, 'jobs', 1, '%[1]s');
INSERT INTO lease VALUES (2, 2, 'ann', 1000000, 1060000, 3, 1);
INSERT INTO counter VALUES ('delivery:ann', 7), ('states', 8);
`, rules.JSON()) +
		oldState("cursor", 4, "\x00\xffbinary", 9000000) +
		oldState("empty", 1, "", 0) +
		oldState("failure/paused/paused", 1, "{}", 0) +
		oldState("failure/paused/removed", 1, "{}", 0) +
		oldState("failure/jobs 2", 1, `{"subscription":"jobs","attempt":3,"at":1050,"error":"the account is closed"}`, 0) +
		oldState("failure/jobs 3", 1, `{"subscription":"jobs","attempt":1,"at":1040,"error":"it has no lease"}`, 0) +
		oldState("failure/spared/q 2", 2, "[2]", 0)
}

// oldSchemaPlace returns a place with oldRows in a database of that version, which has all parts up to it.
func oldSchemaPlace(t *testing.T, opener Opener, version int64) Place {
	t.Helper()
	p := NewPlace(t, opener)
	must(t, os.Mkdir(filepath.Dir(p.path), 0o700))
	must(t, os.WriteFile(p.path, nil, 0o600))

	script := "PRAGMA page_size = 2048; PRAGMA synchronous = OFF; PRAGMA journal_mode = WAL; BEGIN;\n"
	for _, part := range schema.Parts() {
		script += part.Creation(version)
	}
	p.raw(t, script+oldRows()+fmt.Sprintf("PRAGMA application_id = 0x74756e64; PRAGMA user_version = %d; COMMIT", version))
	return p
}

// requireOldRows demands that a store finds oldRows in their new form.
func requireOldRows(t *testing.T, store storage.Store) {
	t.Helper()
	must(t, store.View(t.Context(), func(r storage.Reader) error {
		same(t, "the items", ignore(t)(r.Count("q")), int64(3))
		requireStates(t, r, "", []inbox.State{
			{Name: "cursor", Version: 4, Data: []byte("\x00\xffbinary"), ExpiresAt: 9000},
			{Name: "empty", Version: 1},
			{Name: "failure/spared/q 2", Version: 2, Data: []byte("[2]")},
		})
		same(t, "the failures", ignore(t)(r.Failures([]int64{1, 2, 3})), []inbox.Failure{
			{Subscription: "jobs", Item: 2, Number: 1, Round: 1, Attempt: 3, At: 1050, Kind: inbox.FailedWithError, Error: "the account is closed"},
		})

		subscriptions, err := r.Subscriptions()
		isPaused := map[string]bool{}
		for _, subscription := range subscriptions {
			isPaused[subscription.Name] = subscription.Paused
		}
		same(t, "the pauses", isPaused, map[string]bool{"jobs": false, "paused": true})
		return err
	}))
}

// requireStates demands the states with a prefix. The drivers differ in whether empty data is nil.
func requireStates(t *testing.T, r storage.Reader, prefix string, want []inbox.State) {
	t.Helper()
	got, err := r.States(prefix)
	must(t, err)
	if diff := cmp.Diff(want, got, cmpopts.EquateEmpty()); diff != "" {
		t.Errorf("the states differ (-want +got):\n%s", diff)
	}
}

// requireUnchangedOrMigrated demands that an interrupted migration of schema 5 has either changed nothing or kept
// a copy, and that the next store finds all rows.
func requireUnchangedOrMigrated(t *testing.T, p Place, before string) {
	t.Helper()
	old := p
	if p.version(t) != "5" {
		old = p.oldCopy(5)
	}
	same(t, "the old database", old.dumpAll(t), before)

	store := p.store(t, new(notices).options())
	requireOldRows(t, store)
	requireSound(t, store)
	must(t, store.Close())
	if left, _ := filepath.Glob(p.path + ".*.part*"); len(left) > 0 && old.path == p.path {
		t.Errorf("the next migration has left %q", left)
	}
}

// clone returns a new place with a copy of each file in the folder of p.
func (p Place) clone(t *testing.T) Place {
	t.Helper()
	cloned := NewPlace(t, p.opener)
	must(t, os.Mkdir(filepath.Dir(cloned.path), 0o700))
	must(t, os.CopyFS(filepath.Dir(cloned.path), os.DirFS(filepath.Dir(p.path))))
	return cloned
}

// readOnce opens a store, reads from it and closes it.
func (p Place) readOnce(t *testing.T) error {
	t.Helper()
	store := p.store(t, new(notices).options())
	_, err := count(t.Context(), store)
	return errors.Join(err, store.Close())
}

func (p Place) version(t *testing.T) string {
	t.Helper()
	return p.ask(t, "PRAGMA user_version")
}

func latestVersion() string { return strconv.Itoa(schema.Latest) }

// objects returns the definitions of all objects in the database.
func (p Place) objects(t *testing.T) string {
	t.Helper()
	return p.ask(t, "SELECT group_concat(line, char(10)) FROM (SELECT COALESCE(sql, name) AS line FROM sqlite_schema ORDER BY name)")
}

// dumpAll returns the version, the objects and the rows of the database.
func (p Place) dumpAll(t *testing.T) string {
	t.Helper()
	return p.version(t) + "\n" + p.objects(t) + "\n" + dumpTables(t.Context(), t, p.path, "", true)
}

// oldCopy is the place of the first copy that a migration from version keeps.
func (p Place) oldCopy(version int64) Place {
	return Place{p.opener, fmt.Sprintf("%s.old-schema-%d.db", strings.TrimSuffix(p.path, ".db"), version)}
}

// oldCopies returns the names of the copies that migrations have kept.
func (p Place) oldCopies() (names []string) {
	paths, _ := filepath.Glob(filepath.Join(filepath.Dir(p.path), "*.old-*.db"))
	for _, path := range paths {
		names = append(names, filepath.Base(path))
	}
	return names
}
