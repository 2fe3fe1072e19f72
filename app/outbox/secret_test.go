package outbox

import (
	"bytes"
	"context"
	"errors"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/tundish-go/tundish/domain/outbox"
)

// Rules: OUT-15.26
func TestAddressesInErrorsOfCallbacksLoseTheirPaths(t *testing.T) {
	bubble(t, func(r *rig) {
		failure := errors.New(`Post "https://example.com/hooks/hunter2": EOF`)
		var log bytes.Buffer
		s := r.service(Options{Log: slog.New(slog.NewTextHandler(&log, nil)), Config: Config{MaxVerifyAttempts: 1}})
		s.verifier = failingVerifier{failure}
		s.SetLedgerProbe(func(context.Context, string, string, string, uint32) (string, error) { return "", failure })
		r.peer.refuse(outbox.Ambiguous(failure))
		id := r.accept(s, "s", "one")

		for _, step := range []string{"the send", "the verification"} {
			r.once(s, "s")
			if text := r.entry(s, id).LastError; !strings.Contains(text, `"https://example.com/…"`) {
				t.Errorf("after %s, the last error is %q", step, text)
			}
			wait(time.Minute)
		}
		if text := log.String(); strings.Contains(text, "hunter2") || !strings.Contains(text, "the ledger could not be asked") {
			t.Errorf("the log is:\n%s", text)
		}
	})
}

type failingVerifier struct{ err error }

func (failingVerifier) Kind() string { return "" }

func (v failingVerifier) Verify(context.Context, Entry) (Verdict, error) {
	return VerdictInconclusive, v.err
}
