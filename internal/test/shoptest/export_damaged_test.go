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

// damage overwrites the first page of an index in a closed SQLite file.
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
