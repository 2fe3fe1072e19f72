package domain_test

import (
	"errors"
	"fmt"
	"io"
	"testing"

	"github.com/tundish-go/tundish/domain"
)

// Every failure is one line that names what is wrong and what to do.
// Rules: CMD-0.22
func TestErrorJoinsTextCauseAndRemedy(t *testing.T) {
	tests := []struct {
		name string
		err  domain.Error
		want string
	}{
		{"text", domain.Error{Text: "no item 7"}, "no item 7"},
		{"cause", domain.Error{Text: "reading failed", Err: io.ErrUnexpectedEOF}, "reading failed: unexpected EOF"},
		{"remedy", domain.Error{Text: "no item 7", Remedy: "list them"}, "no item 7; list them"},
		{"all", domain.Error{Text: "a", Err: errors.New("b"), Remedy: "c"}, "a: b; c"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			if got := tt.err.Error(); got != tt.want {
				t.Errorf("Error() = %q, want %q", got, tt.want)
			}
		})
	}
}

// The exit code follows from the code, however deep it is wrapped.
func TestCodeOfFindsTheOutermostCode(t *testing.T) {
	inner := &domain.Error{Code: domain.Busy, Text: "locked"}
	outer := &domain.Error{Code: domain.Deadline, Text: "late", Err: inner}
	tests := []struct {
		name string
		err  error
		want domain.Code
	}{
		{"nil", nil, domain.Internal},
		{"foreign", io.EOF, domain.Internal},
		{"bare", inner, domain.Busy},
		{"wrapped", fmt.Errorf("pull: %w", inner), domain.Busy},
		{"joined", errors.Join(io.EOF, inner), domain.Busy},
		{"outermost", fmt.Errorf("pull: %w", outer), domain.Deadline},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			if got := domain.CodeOf(tt.err); got != tt.want {
				t.Errorf("CodeOf = %d, want %d", got, tt.want)
			}
		})
	}
}

func TestErrorUnwrapsItsCause(t *testing.T) {
	if err := error(&domain.Error{Text: "x", Err: io.EOF}); !errors.Is(err, io.EOF) {
		t.Error("the cause is lost")
	}
	if (&domain.Error{Text: "x"}).Unwrap() != nil {
		t.Error("a cause out of nothing")
	}
}

func TestOnlyAnErrorWithTheCodeInvalidIsErrInvalid(t *testing.T) {
	invalid, busy := &domain.Error{Code: domain.Invalid}, &domain.Error{Code: domain.Busy}
	if !errors.Is(invalid, domain.ErrInvalid) || errors.Is(invalid, io.EOF) || errors.Is(busy, domain.ErrInvalid) {
		t.Error("errors.Is must match only the code Invalid, and only with ErrInvalid")
	}
}
