package tundishtest_test

import (
	"database/sql"
	"path/filepath"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tundish-go/tundish"
	"github.com/tundish-go/tundish/tundishtest"
)

// Rules: LIB-9.3
func TestSeveralInboxesWaitForOneFileOnASimulatedClock(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		path := filepath.Join(t.TempDir(), "inbox.db")
		publish := func() {
			box := tundishtest.Open(t, tundish.Options{Database: path})
			if _, err := box.Publish(t.Context(), tundish.Message{Queue: "q", Payload: []byte("1")}); err != nil {
				t.Error(err)
			}
		}
		publish()
		db, err := sql.Open("sqlite3", path)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := db.Exec("BEGIN IMMEDIATE"); err != nil {
			t.Fatal(err)
		}
		var replicas sync.WaitGroup
		replicas.Go(publish)
		replicas.Go(publish)
		time.Sleep(time.Second)
		db.Close()
		replicas.Wait()
	})
}
