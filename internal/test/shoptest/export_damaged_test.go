package shoptest

import (
	"bytes"
	"database/sql"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/tundish-go/tundish"
	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/tundishtest"
)

// damage overwrites the first page of a table or an index in a closed SQLite file.
func damage(path, name string) {
	db := must(sql.Open("sqlite3", path))
	var page, size int64
	check(db.QueryRow("SELECT rootpage, page_size FROM sqlite_master, pragma_page_size WHERE name = ?", name).Scan(&page, &size))
	must(db.Exec("PRAGMA wal_checkpoint(TRUNCATE)"))
	check(db.Close())

	file := must(os.OpenFile(path, os.O_WRONLY, 0))
	must(file.WriteAt(bytes.Repeat([]byte{0xff}, int(size)), (page-1)*size))
	check(file.Close())
}

// Rules: CARE-7.9
func TestExportSavesTheItemsDespiteADamagedIndex(t *testing.T) {
	const whole = `{"type":"header","format":"tundish-export","version":4,"last_item":1}
{"type":"subscription","name":"s","rules":{"queue":"q","select":"since_last_read","consume":"on_ack","share":"one","lease":9,"max_attempts":3,"start":"all"}}
{"type":"item","id":1,"queue":"q","payload":"saved","failures":[{"subscription":"s","attempt":1,"error":"no","kind":"error","number":1,"round":1}]}
{"type":"end","lines":3}`

	for _, index := range []string{"item_queue", "item_created", "item_key"} {
		t.Run(index, func(t *testing.T) {
			options := tundish.Options{Database: filepath.Join(t.TempDir(), "inbox.db"), NoConfig: true}
			box := must(tundish.Open(t.Context(), options))
			must(box.Import(t.Context(), strings.NewReader(whole)))
			var before, after strings.Builder
			must(box.Export(t.Context(), app.Export{}, &before))
			check(box.Close())

			damage(options.Database, index)

			must(tundishtest.Open(t, options).Export(t.Context(), app.Export{}, &after))
			equal(t, "the export", after.String(), before.String())
		})
	}
}

// Rules: CARE-7.10
func TestExportSavesTheItemsDespiteDamagedHistoriesAndStates(t *testing.T) {
	const whole = `{"type":"header","format":"tundish-export","version":4,"last_item":2}
{"type":"subscription","name":"s","rules":{"queue":"q","select":"since_last_read","consume":"on_ack","share":"one","lease":9,"max_attempts":3,"start":"all"},"unfiltered_worker":true}
{"type":"item","id":1,"queue":"q","payload":1,"failures":[{"subscription":"s","attempt":1,"error":"first","kind":"error","number":1,"round":1}]}
{"type":"item","id":2,"queue":"q","payload":2,"failures":[{"subscription":"s","attempt":1,"error":"second","kind":"error","number":1,"round":1}]}
{"type":"periodic","queue":"q","key":"nightly","due":2000}
{"type":"end","lines":5}`

	garbleKind := func(path, table string) {
		db := must(sql.Open("sqlite3", path))
		must(db.Exec("UPDATE " + table + " SET kind = 'errnr' WHERE item_id = 1"))
		check(db.Close())
	}
	for name, row := range map[string]struct {
		harm               func(path, name string)
		target, lost, kept string
	}{
		"failures":        {damage, "tundish_failure", "the histories of jobs", "nightly"},
		"their index":     {damage, "sqlite_autoindex_tundish_failure_1", "the histories of jobs", "nightly"},
		"one failure":     {garbleKind, "tundish_failure", "the history of item 1", "second"},
		"states":          {damage, "tundish_state", "the progress of periodic jobs", "second"},
		"index of states": {damage, "sqlite_autoindex_tundish_state_1", "the progress of periodic jobs", "second"},
	} {
		t.Run(name, func(t *testing.T) {
			options := tundish.Options{Database: filepath.Join(t.TempDir(), "inbox.db"), NoConfig: true}
			box := must(tundish.Open(t.Context(), options))
			must(box.Import(t.Context(), strings.NewReader(whole)))
			check(box.Close())
			row.harm(options.Database, row.target)

			var saved strings.Builder
			done, err := tundishtest.Open(t, options).Export(t.Context(), app.Export{}, &saved)
			if err != nil {
				t.Fatal(err)
			}

			if notes := strings.Join(done.Skipped, "\n"); !strings.Contains(notes, row.lost) || !strings.Contains(saved.String(), row.kept) {
				t.Errorf("want a note on %s, and %q in the export; got:\n%s\n%s", row.lost, row.kept, notes, &saved)
			}
			imported, err := tundishtest.Open(t, tundish.Options{}).Import(t.Context(), strings.NewReader(saved.String()))
			if err != nil {
				t.Fatal(err)
			}
			equal(t, "the imported items", imported.Items, 2)
		})
	}
}
