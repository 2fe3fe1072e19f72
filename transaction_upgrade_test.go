//go:build unix

package tundish_test

import (
	"os/exec"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tundish-go/tundish"
)

// releasedShop unpacks the data folder that cmd/tundish/testdata/released/record-relay.go has recorded.
func releasedShop(t *testing.T) (folder string) {
	top := t.TempDir()
	out, err := exec.CommandContext(t.Context(), "tar", "-xzf", "cmd/tundish/testdata/released/0.5.0/relay.tar.gz", "-C", top).CombinedOutput()
	if err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	return filepath.Join(top, "data")
}

// Rules: STO-6.7
func TestRowsOfAReleaseAreMovedOnce(t *testing.T) {
	folder := releasedShop(t)
	synctest.Test(t, func(t *testing.T) {
		time.Sleep(time.Until(time.Date(2026, 12, 30, 0, 0, 0, 0, time.UTC)))
		s := openShop(t, folder)
		s.commit(order("7"))
		check(s.move())
		equal(t, "orders", payloadsOf(s.Inbox, "orders"), "1 2 3 4 5 7")
		equal(t, "the scheduled order", must(s.JobByKey(t.Context(), "orders", "6")).State("shipping"), tundish.JobWaiting)
		equal(t, "rows left", s.rows(), 0)
		equal(t, "the log", s.log.String(), "")
	})
}
