package web

import (
	"net/http"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/domain/inbox"
)

// The answer names the limit of a message, also if the whole form is too long.
// Rules: SEC-5.2
func TestALongTextNamesItsLimit(t *testing.T) {
	r := newRig(t)
	r.village()
	for _, size := range []int{inbox.MaxMessageBytes + 1, maxForm + 1} {
		status, text := r.post("send", "to", "reviewer", "text", strings.Repeat("x", size))
		if status != http.StatusBadRequest || !strings.Contains(text, "is longer than 100 KiB") || !strings.Contains(text, "send its path") {
			t.Errorf("%d bytes give %d: %.2000s", size, status, text)
		}
	}
}
