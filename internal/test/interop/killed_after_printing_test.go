//go:build linux && (amd64 || arm64)

package interop_test

import (
	"bytes"
	"strings"
	"testing"
)

// A pull that is killed after printing prints the items again. It is killed when all of
// its output was written, at its next write to the log: that is before the commit.
// Rules: PULL-12.6
func TestPullKilledAfterPrintingDeliversAgain(t *testing.T) {
	needTracer(t)
	for _, rules := range []string{"", "--consume on-ack", "--share one", "--share one --consume on-ack"} {
		for _, b := range binaries {
			t.Run(b.name+" "+rules, func(t *testing.T) {
				t.Parallel()
				s := swiftSite(t)
				four(strings.Fields(rules)...)(s, b)
				var printed bytes.Buffer
				cmd := s.command(b, "--now", fixedTime, "pull", "s", "--as", "w")
				cmd.Stdout = &printed
				written := false
				kill := tracer{root: s.dir, enter: func(c call) bool {
					written = written || c.fd == 1
					return written && c.what(s.db) == "pwrite64 of the log"
				}}
				if code, err := kill.run(cmd); err != nil || code != -1 {
					t.Fatalf("exit %d, %v: the pull was not killed", code, err)
				}
				if !strings.Contains(printed.String(), `{"n":3}`) {
					t.Fatalf("it printed %q", printed.String())
				}
				if again := s.now(b, "pull", "s", "--as", "w"); again.stdout != printed.String() {
					t.Errorf("the next pull printed %q, not %q", again.stdout, printed.String())
				}
			})
		}
	}
}
