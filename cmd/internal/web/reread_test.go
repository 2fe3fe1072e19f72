package web

import "testing"

// Rules: OUT-22.11
func TestPageRereadsASmallOutboxOnlyAfterAChange(t *testing.T) {
	r, store := newSQLiteRig(t)
	accept := func() {
		_, err := r.prompt.Accept(t.Context(), "web", "ses", "", "", "hello", nil)
		r.must(err)
	}
	accept()
	r.get("/")
	r.get("/outbox")

	store.heads.Store(0)
	lacks(t, r.get("/"), "no worker")
	r.clock.at.Add(3600)
	inOrder(t, r.get("/"), "no worker")
	if count := store.heads.Load(); count != 0 {
		t.Errorf("%d unchanged prompts were read again", count)
	}

	accept()
	inOrder(t, r.get("/outbox"), "2 prompts undelivered")
}
