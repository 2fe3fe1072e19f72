package poller

import (
	"regexp"
	"strings"
	"time"

	"github.com/tundish-go/tundish/internal/session"
)

// ask lets the session of a branch ask for the result of its head.
func (w *week) ask(b *truth) {
	w.rig.ask(b.session, b.session.Upstream, b.run.SHA)
	b.asked, b.woken = b.run.SHA, false
}

var answeredBranch = regexp.MustCompile(`on (topic/\d+) at (\w+)`)

// answer checks that an answer in a mailbox was asked for, is true now, and repeats no wake-up.
func (w *week) answer(text string) {
	place := answeredBranch.FindStringSubmatch(text)
	b := w.truths[place[1]]
	kind, right := "", b.asked == b.run.SHA && !b.woken
	switch {
	case strings.Contains(text, "and passed"):
		kind, right = "green", right && len(b.running)+len(b.red) == 0
	case strings.Contains(text, "have failed"):
		kind, right = "red", right && len(b.running) == 0 && len(b.red) > 0
	case strings.Contains(text, "within an hour"):
		kind, right = "unfinished", right && len(b.running) > 0
	case strings.Contains(text, "without approval"):
		kind, right = "approval", right && b.waits
	case strings.Contains(text, "replaced"):
		kind, right = "replaced", b.asked != b.run.SHA
	case strings.Contains(text, "cannot be asked now"): // its hour has ended without a look
		right = w.disturbed || pausing(w.watcher)
	default:
		right = strings.Contains(text, "is unknown") && w.disturbed
	}
	if !right || !strings.HasPrefix(b.asked, place[2]) {
		w.Fatalf("stale, repeated or wrong: %s\nthe truth: %+v", text, b)
	}
	b.asked, w.answers[kind] = "", w.answers[kind]+1
}

// settleRequests looks again a little later. Then only running checks keep a request open.
func (w *week) settleRequests() {
	all := w.branches
	defer func() { w.branches = all }()
	w.branches = []session.Upstream{all[0]}
	for _, b := range w.truths {
		if b.asked != "" {
			w.branches = append(w.branches, b.session.Upstream)
		}
	}
	time.Sleep(5 * time.Minute) // on the fake clock
	w.finish(w.watcher)
	open := w.states("request")
	for name, b := range w.truths {
		waits := strings.Contains(open, " "+name+" ")
		if waits && (b.asked != b.run.SHA || b.woken || b.waits || len(b.running) == 0) || !waits && b.asked != "" && !b.woken {
			w.Fatalf("the request is open: %v\nthe truth: %+v", waits, b)
		}
		if !waits {
			b.asked = ""
		}
	}
}
