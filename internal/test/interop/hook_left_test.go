//go:build unix

package interop_test

import (
	"io"
	"os/exec"
	"strings"
	"testing"
)

// A host that ends a hook may end its shell alone. The pull in it marks
// nothing then, though there is room for its text.
// Rules: HOOK-2.4
func TestPullWhoseShellHasEndedMarksNothing(t *testing.T) {
	onEach(t, func(t *testing.T, b binary) {
		s := newSite(t)
		line := s.hookLine(b, "UserPromptSubmit", "pull")
		s.ok(b, "subscribe", "s", "--as", "ann", "--queue", "q")
		s.ok(b, "publish", "q", `"kept"`)
		host := exec.CommandContext(t.Context(), "/bin/sh", "-c", line)
		host.Env, host.Dir = s.env, s.dir
		input, err := host.StdinPipe()
		if err != nil {
			t.Fatal(err)
		}
		output, full := filledPipe(t, true)
		host.Stdout = full
		if err := host.Start(); err != nil {
			t.Fatal(err)
		}
		_ = full.Close()
		// More than a pipe holds, so that the pull has read some of it afterwards.
		event := `{"hook_event_name":"UserPromptSubmit","prompt":"` + strings.Repeat("a", 200_000) + `"}`
		if _, err := io.WriteString(input, event); err != nil {
			t.Fatal(err)
		}
		if err := host.Process.Kill(); err != nil {
			t.Fatal(err)
		}
		_ = host.Wait()
		if _, err := io.Copy(io.Discard, output); err != nil { // until the pull has ended too
			t.Fatal(err)
		}
		if got := s.ok(b, "pull", "s", "--as", "ann"); !strings.Contains(got, "kept") {
			t.Errorf("the item was marked as delivered: %q", got)
		}
	})
}
