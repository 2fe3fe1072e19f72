package ordertest

import (
	"strings"
	"testing"

	"github.com/tundish-go/tundish/ports/storage"
)

// RecoverLostLeases follows the advice of check after lose has deleted all leases, but left their lines.
func RecoverLostLeases(t *testing.T, store storage.Store, lose func()) {
	s := newSite(t, store)
	s.subscribe(true)
	s.publish("abab", 0)
	s.wantPull(1, 2)
	lose()
	if findings, err := s.Check(t.Context()); err != nil || len(findings) != 1 || !strings.Contains(findings[0], "keys: 4, the first with id 1") {
		t.Fatalf("check: %q, %v", findings, err)
	}
	s.publish("a", 0)
	s.wantPull()

	s.subscribe(false)
	s.subscribe(true)
	s.wantIntact()
	for _, jobs := range [][]int64{{1, 2}, {3, 4}, {5}} {
		s.wantPull(jobs...)
		s.ack(jobs...)
	}
}
