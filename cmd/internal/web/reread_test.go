package web

import (
	"testing"

	"github.com/tundish-go/tundish/domain/outbox"
)

// Rules: OUT-22.11
func TestPageRereadsASmallOutboxOnlyAfterAChange(t *testing.T) {
	r, store := newSQLiteRig(t)
	accept := func() {
		_, err := r.prompt.Accept(t.Context(), "web", "ses", "", "", "hello", nil)
		r.must(err)
	}
	accept()
	r.get("/")
	r.clock.at.Add(int64(outbox.OverdueLimit.Seconds()) - 5)
	r.get("/outbox")

	store.heads.Store(0)
	lacks(t, r.get("/"), "no worker")
	r.clock.at.Add(9)
	inOrder(t, r.get("/"), "no worker")
	if count := store.heads.Load(); count != 0 {
		t.Errorf("%d unchanged prompts were read again", count)
	}

	accept()
	inOrder(t, r.get("/outbox"), "2 prompts undelivered")
}

// A failover and a restore change prompts in place, and leave their versions as they are.
// Rules: OUT-22.11
func TestPageShowsAChangeThatTheFingerprintMisses(t *testing.T) {
	r, store := newSQLiteRig(t)
	_, err := r.prompt.Accept(t.Context(), "web", "ses", "", "", "hello", nil)
	r.must(err)
	store.hasFixedFingerprint.Store(true)
	r.get("/")
	r.clock.at.Add(1)
	r.get("/")

	_, err = r.prompt.Accept(t.Context(), "web", "ses", "", "", "hello again", nil)
	r.must(err)
	r.clock.at.Add(10)
	survey, err := r.page.RecentSurvey(t.Context())
	r.must(err)
	if survey.Total != 2 {
		t.Errorf("after ten seconds, the survey has %d prompts, want 2", survey.Total)
	}
}
