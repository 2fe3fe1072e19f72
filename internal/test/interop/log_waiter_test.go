//go:build unix

package interop_test

import "testing"

// A waiter that has woken its session must exit at once, however long the log is.
// Rules: STO-11.1
func TestAWaiterLeavesALongLog(t *testing.T) {
	onEach(t, func(t *testing.T, b binary) {
		s := newSite(t)
		s.ok(b, "subscribe", "s", "--as", "w", "--queue", "q")
		end := s.readOn(b)
		s.publishMiB(b, "junk", 2)
		s.ok(b, "publish", "q", "1")
		end()
		if r := s.with("CLAUDE_CODE_ENTRYPOINT=cli").run(b, "wake", "claude-code", "--as", "w"); r.code != 10 {
			t.Fatalf("wake: exit %d, stderr %q", r.code, r.stderr)
		}
		if size := s.logSize(); size < 2<<20 {
			t.Errorf("the log has %d bytes after the waiter has ended", size)
		}
	})
}
