package sqlstore

import (
	"errors"
	"fmt"
	"syscall"
	"testing"

	"github.com/tundish-go/tundish/domain"
)

func TestPlainCause(t *testing.T) {
	fromDriver := errors.New("sqlite3: disk I/O error")
	for _, test := range []struct {
		code      domain.Code
		err, want error
	}{
		{domain.Full, fromDriver, syscall.ENOSPC},
		{domain.Full, fmt.Errorf("%w: %w", fromDriver, syscall.EDQUOT), syscall.EDQUOT},
		{domain.Denied, fromDriver, syscall.EACCES},
		{domain.IO, fromDriver, fromDriver},
	} {
		if got := plainCause(test.code, test.err); got.Error() != test.want.Error() {
			t.Errorf("plainCause(%v, %q) = %q, want %q", test.code, test.err, got, test.want)
		}
	}
}
