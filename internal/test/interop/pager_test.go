//go:build unix

package interop_test

import (
	"fmt"
	"io"
	"os"
	"strings"
	"testing"
)

// A pager that sleeps holds up nothing: the database can be compacted, which needs
// a log that nobody reads from. An export is still the picture of one moment.
// Rules: VIEW-12.1
func TestASleepingPagerHoldsUpNothing(t *testing.T) {
	onEach(t, func(t *testing.T, b binary) {
		s := newSite(t)
		var lines strings.Builder
		for i := range 1000 {
			fmt.Fprintf(&lines, "%q\n", fmt.Sprintf("%d %s", i, strings.Repeat("x", 300)))
		}
		cmd := s.command(b, "publish", "q", "--lines")
		cmd.Stdin = strings.NewReader(lines.String())
		s.expect(cmd)
		delay := s.command(b, "publish", "late", "--delay", "1h")
		delay.Stdin = strings.NewReader(`"` + strings.Repeat("x", 200_000) + `"`)
		s.expect(delay)
		for want, args := range map[int][]string{
			1000: {"list", "q", "--limit", "-1"}, 1003: {"export"}, 1: {"list", "--scheduled"},
		} {
			out, in, err := os.Pipe()
			must(t, err)
			cmd := s.command(b, args...)
			cmd.Stdout = in
			must(t, cmd.Start())
			must(t, in.Close())
			first := make([]byte, 1)
			_, err = io.ReadFull(out, first)
			must(t, err)
			s.ok(b, "publish", "new", "1")
			if r := s.run(b, "vacuum"); r.code != 0 {
				t.Errorf("vacuum beside %q: %+v", args, r)
			}
			rest, err := io.ReadAll(out)
			must(t, err)
			must(t, cmd.Wait())
			if got := strings.Count(string(rest), "\n"); got != want {
				t.Errorf("%q printed %d lines, want %d", args, got, want)
			}
			s.ok(b, "purge", "new", "--yes")
		}
	})
}
