package service

import (
	"testing"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain/inbox"
)

// Rules: VIEW-16.3
func TestAPersonSeesDueMailThatHasNoID(t *testing.T) {
	q := newNightQueue(t, "")
	want := func(when string, count int) {
		t.Helper()
		if findings := q.dueMailFindings(t.Context(), "ann"); len(findings) != count {
			t.Errorf("%s, there are %d findings, want %d", when, len(findings), count)
		}
	}

	q.must(q.Inbox.Publish(t.Context(), app.Message{Queue: "mail:ann", Payload: []byte(`"look"`), Release: inbox.When{In: 60}}))
	want("before its time", 0)
	q.seconds += 120
	want("when it is due", 1)
	q.releaseMail(t.Context(), "ann")
	want("once it has an id", 0)
}
