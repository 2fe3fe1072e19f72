package capture

import (
	"fmt"
	"strings"
	"testing"
)

// Rules: OUT-15.17
func TestASecretBeforeTheQuotedEndWithholdsNothing(t *testing.T) {
	const secret = "made-up-value"
	for distance, isWithheld := range map[int]bool{MaxQuote - 1: true, MaxQuote + 1: false} {
		tail := &Tail{secrets: [][]byte{[]byte(secret)}, longestSecret: len(secret)}
		fmt.Fprint(tail, secret, strings.Repeat(".", distance))
		if got := tail.Quote(); (got == withheld) != isWithheld {
			t.Errorf("%d bytes after the secret: got %q", distance, got)
		}
	}
}
