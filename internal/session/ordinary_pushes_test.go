package session

import (
	"slices"
	"testing"
)

// Rules: SES-9.8
func TestTheSameCommitCountsOnEachRemoteToWhichItIsPushed(t *testing.T) {
	d := newDesk(t)
	folder := d.served("app")
	d.sh(folder, "git init -q --bare ../server/me/fork.git && git remote add fork git@example.com:me/fork.git")
	w := d.listening(folder)
	w.run(pushing("base"))
	w.run(pushing("pay"))
	w.run("git push fork pay")
	if !slices.Contains(d.Upstreams(), Upstream{Host: "example.com", Repo: "me/fork", Branch: "pay"}) {
		t.Errorf("the poller watches %v", d.Upstreams())
	}
}
