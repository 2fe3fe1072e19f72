package trouble

import (
	"fmt"
	"io"
	"testing"

	"github.com/tundish-go/tundish/domain"
)

func TestTemporaryGoesByTheErrorCode(t *testing.T) {
	passes := map[domain.Code]bool{domain.Busy: true, domain.Deadline: true, domain.Full: true, domain.IO: true, domain.ReadOnly: true}
	for code := domain.Internal; code <= domain.IO; code++ {
		err := fmt.Errorf("wrapped: %w", &domain.Error{Code: code})
		if got := Temporary(err); got != passes[code] {
			t.Errorf("code %d: %v", code, got)
		}
		if got, want := Temporary(err, domain.Full), passes[code] && code != domain.Full; got != want {
			t.Errorf("code %d, except a full disk: %v", code, got)
		}
	}
	if Temporary(nil) || Temporary(io.EOF) {
		t.Error("an error without a code is temporary")
	}
}
