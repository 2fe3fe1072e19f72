package session

import (
	"fmt"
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

// Rules: SES-9.8
func TestAFolderIsFoundAtTheEndOfALongCommand(t *testing.T) {
	text := ""
	for n := range 500 {
		text += fmt.Sprint(" word", n)
	}
	for _, before := range []string{"echo" + text, "mkdir a b c d e f g h i"} {
		d := newDesk(t)
		w := d.listening(d.served("app"))
		d.clone("clone", "me/app", "other")
		w.run(before + " && git -C ../clone push origin HEAD:pay")
		d.is(w.pushed(), "pay")
	}
}
