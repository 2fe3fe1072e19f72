package inboxcmd

import (
	"fmt"
	"strings"
	"testing"
)

// Rules: SEE-10.4
func TestTheShortExcerptOfABrokenMergeShowsItsCause(t *testing.T) {
	const cause = "--- FAIL: TestLogin (0.01s)\n    login_test.go:41: got status 500, want 200\n"
	var passing strings.Builder
	for i := range 18 {
		fmt.Fprintf(&passing, "ok   shop/part%d 0.01s\n", i)
	}
	for log, want := range map[string]string{passing.String() + cause: "got status 500", cause + passing.String(): "FAIL: TestLogin"} {
		got := screen{}.excerptLines("[...]\n" + log + "FAIL\nProcess completed with exit code 1.")
		if !strings.Contains(got, want) || strings.Count(got, "\n") > 8 {
			t.Errorf("got:\n%s", got)
		}
	}
	if got := (screen{}).excerptLines(""); got != "" {
		t.Errorf("without an excerpt, got %q", got)
	}
}
