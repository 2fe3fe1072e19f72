package prompts

import (
	"strings"
	"testing"

	"github.com/tundish-go/tundish/domain/outbox"
)

// Rules: OUT-22.5
func TestTheNewestFailureStandsForTheOthers(t *testing.T) {
	s, _ := stage()
	for i, e := range []outbox.Entry{
		{WorkspaceID: "shop", AcceptedAt: ago(400 * 24 * 3600)},
		{WorkspaceID: "web", AcceptedAt: ago(300 * 24 * 3600), LastError: "no such session"},
		{WorkspaceID: "web", AcceptedAt: now, LastError: "the token has expired"},
	} {
		e.Seq = int64(i + 1)
		e.Status = outbox.StatusError
		s.Add(e)
	}

	group := Pick(s.Groups(), 1)[0]
	if group.Cause != "the token has expired" || group.Count != 2 || !strings.Contains(group.Steps[0].Text, "300 days old") {
		t.Errorf("the chosen group is %+v", group)
	}
	for count, want := range map[int]int64{1: 2, 2: 1, 3: 0} {
		if got := s.BeforeNewestErrors(count); got != want {
			t.Errorf("the newest %d errors follow %d, want %d", count, got, want)
		}
	}
}
