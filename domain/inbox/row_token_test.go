package inbox_test

import (
	"crypto/rand"
	"testing"

	"github.com/tundish-go/tundish/domain/inbox"
)

// Rules: LIB-13.1
func TestTokensAreToldFromPublishersIDs(t *testing.T) {
	random := rand.Text()
	for id, want := range map[string]bool{
		inbox.RowToken(1_800_000_000, random):  true,
		"pull-" + random:                       false,
		"6b49d200-ABC":                         false,
		"6b49d200-1c2e-4f0a-9b7d-0123456789ab": false,
		"42":                                   false,
	} {
		if got := inbox.IsRowToken(id); got != want {
			t.Errorf("%s: got %v", id, got)
		}
	}
}
