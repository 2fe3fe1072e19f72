package tundishtest_test

import (
	"context"
	"database/sql"
	"io"
	"path/filepath"
	"runtime"
	"sync"
	"testing"
	"testing/synctest"

	"github.com/tundish-go/tundish"
	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/tundishtest"
)

// synctest panics if a test ends while one of its goroutines is asleep. The cancellation must arrive in the middle of a
// statement, so each round lets it come a little later.
//
// Rules: LIB-9.5
func TestCancelledReadLeavesNoGoroutineAsleep(t *testing.T) {
	for name, read := range map[string]func(context.Context, *tundish.Inbox){
		"the inbox": func(ctx context.Context, box *tundish.Inbox) { _, _ = box.Export(ctx, app.Export{}, io.Discard) },
		"AppDB":     func(ctx context.Context, box *tundish.Inbox) { _, _ = box.JobByKey(ctx, "q", "k") },
	} {
		t.Run(name, func(t *testing.T) {
			folder := t.TempDir()
			for round := range 100 {
				synctest.Test(t, func(t *testing.T) {
					box := openWithAppDB(t, folder)
					ctx, cancel := context.WithCancel(t.Context())
					var reader sync.WaitGroup
					reader.Go(func() {
						for ctx.Err() == nil {
							read(ctx, box)
						}
					})
					for range 100 * round {
						runtime.Gosched()
					}
					cancel()
					reader.Wait()
				})
			}
		})
	}
}

func openWithAppDB(t *testing.T, folder string) *tundish.Inbox {
	db, err := sql.Open("sqlite3", filepath.Join(folder, "app.db"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = db.Close() })
	return tundishtest.Open(t, tundish.Options{Database: filepath.Join(folder, "inbox.db"), AppDB: db})
}
