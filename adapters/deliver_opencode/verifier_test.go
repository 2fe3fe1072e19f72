package deliveropencode

import (
	"errors"
	"fmt"
	"net/http/httptest"
	"sync"
	"testing"
	"time"

	"github.com/tundish-go/tundish/domain/outbox"
)

// judge is a verifier whose clock the test moves.
type judge struct {
	*Verifier
	t    *testing.T
	peer *peer

	mu  sync.Mutex
	now time.Time
}

func newJudge(t *testing.T) *judge {
	j := &judge{t: t, peer: startPeer(t, httptest.NewServer), now: time.Now()}
	v, err := NewVerifier(j.peer.URL, Options{})
	if err != nil {
		t.Fatal(err)
	}
	v.now = func() time.Time { j.mu.Lock(); defer j.mu.Unlock(); return j.now }
	j.Verifier = v
	return j
}

// after lets time pass and checks what a verification comes to then. One that
// proves nothing says why.
func (j *judge) after(d time.Duration, entry outbox.Entry, want outbox.Verdict) {
	j.t.Helper()
	j.mu.Lock()
	j.now = j.now.Add(d)
	j.mu.Unlock()
	got, err := j.Verify(j.t.Context(), entry)
	if got != want || (err == nil) != (want != outbox.VerdictInconclusive) {
		j.t.Errorf("verdict %d (%v), want %d", got, err, want)
	}
}

const (
	unclear   = outbox.VerdictInconclusive
	isThere   = outbox.VerdictDelivered
	isNot     = outbox.VerdictAbsent
	almostGap = outbox.AbsentGap - time.Millisecond
)

// Rules: OUT-15.11
func TestStoredMessageIsVerifiedAsDelivered(t *testing.T) {
	j := newJudge(t)
	j.after(0, anEntry(), isThere)
	j.peer.message = []page{missing(), whole(theMessage)}
	j.after(0, anEntry(), unclear)
	j.after(time.Minute, anEntry(), isThere)
	if n := len(j.firstMisses); n != 0 {
		t.Errorf("%d looks are still remembered", n)
	}
}

// Rules: OUT-15.13
func TestAbsentNeedsTwoChecksWithAGap(t *testing.T) {
	j := newJudge(t)
	j.peer.message = []page{missing()}
	j.after(0, anEntry(), unclear)
	j.after(almostGap, anEntry(), unclear)
	j.after(time.Millisecond, anEntry(), isNot)
	j.after(0, anEntry(), unclear) // the first answer was not stored, so it is asked for again
	j.after(outbox.AbsentGap, anEntry(), isNot)
}

// The worker needs the gap to make both checks in one try.
// Rules: OUT-14.9, OUT-15.13
func TestAFirstMissSaysWhenToCheckAgain(t *testing.T) {
	j := newJudge(t)
	j.peer.message = []page{missing()}

	_, err := j.Verify(t.Context(), anEntry())
	if miss, ok := errors.AsType[*outbox.FirstMissError](err); !ok || miss.Gap != outbox.AbsentGap {
		t.Errorf("the error is %#v", err)
	}
}

// The gap lies between the end of the first look and the begin of the second.
// Rules: OUT-15.13
func TestSlowChecksDoNotCountAsAGap(t *testing.T) {
	j := newJudge(t)
	j.peer.message = []page{missing()}
	ticking := j.Verifier.now
	j.Verifier.now = func() time.Time {
		j.mu.Lock()
		j.now = j.now.Add(outbox.AbsentGap) // each look takes as long
		j.mu.Unlock()
		return ticking()
	}
	j.after(-outbox.AbsentGap, anEntry(), unclear)
	j.after(-outbox.AbsentGap, anEntry(), unclear)
	j.after(0, anEntry(), isNot)
}

// One send says nothing about another, nor one process about the next.
// Rules: OUT-15.13
func TestChecksBelongToOneSendAndProcess(t *testing.T) {
	j := newJudge(t)
	j.peer.message = []page{missing()}
	entry := anEntry()
	j.after(0, entry, unclear)
	entry.AttemptNo, entry.PeerID = 2, "msg_22f2b0caf0054a1b2c3d4e5f60"
	j.after(time.Minute, entry, unclear)
	entry.ID = "ob_other"
	j.after(time.Minute, entry, unclear)
	j.firstMisses = make(map[sendKey]miss)
	j.after(time.Minute, anEntry(), unclear)
	j.after(time.Minute, anEntry(), isNot)
}

// Rules: OUT-15.13
func TestFailedCheckIsInconclusive(t *testing.T) {
	for name, change := range map[string]func(*peer){
		"no session":       func(p *peer) { p.session = []page{{404, `{}`}} },
		"session fails":    func(p *peer) { p.session = []page{{500, `{}`}} },
		"another session":  func(p *peer) { p.session = []page{{200, `{"id":"ses_2"}`}} },
		"a page":           func(p *peer) { p.session = []page{{200, `<html>`}} },
		"refused":          func(p *peer) { p.message = []page{{401, ``}} },
		"fails":            func(p *peer) { p.message = []page{{503, ``}} },
		"moved":            func(p *peer) { p.message = []page{{302, ``}} },
		"another message":  func(p *peer) { p.message = []page{whole("msg_x")} },
		"torn":             func(p *peer) { p.message = []page{{200, `{"info":{"id":"` + theMessage}} },
		"no body":          func(p *peer) { p.message = []page{{200, ``}} },
		"an empty message": func(p *peer) { p.message = []page{{204, ``}} },
		"gone":             func(p *peer) { p.Close() },
	} {
		t.Run(name, func(t *testing.T) {
			j := newJudge(t)
			j.peer.message = []page{missing()}
			change(j.peer)
			j.after(0, anEntry(), unclear)
			j.after(time.Hour, anEntry(), unclear)
		})
	}
	j := newJudge(t)
	entry := anEntry()
	entry.PeerID = ""
	j.after(0, entry, unclear)
	if n := len(j.peer.seen); n != 0 {
		t.Errorf("%d requests for a send without an id", n)
	}
}

// A server that cannot be asked for a while takes nothing back.
// Rules: OUT-15.13
func TestFirstCheckOutlivesAnOutage(t *testing.T) {
	j := newJudge(t)
	j.peer.message = []page{missing(), {502, ""}, missing()}
	j.after(0, anEntry(), unclear)
	j.after(time.Second, anEntry(), unclear)
	j.after(2*time.Second, anEntry(), isNot)
}

// A message without its text is not delivered. The server may still store the text, or
// may have died before.
// Rules: OUT-15.13
func TestMessageWithoutTextIsNotDelivered(t *testing.T) {
	j := newJudge(t)
	j.peer.message = []page{missing(), bare(theMessage)}
	j.after(0, anEntry(), unclear)
	j.after(time.Hour, anEntry(), unclear) // the first look of this kind
	j.after(textlessGap-time.Millisecond, anEntry(), unclear)
	j.after(time.Millisecond, anEntry(), isNot)
	j.after(0, anEntry(), unclear)
	j.peer.message = []page{whole(theMessage)}
	j.after(0, anEntry(), isThere)
}

// Rules: OUT-15.13
func TestRememberedChecksAreBounded(t *testing.T) {
	j := newJudge(t)
	for i := range maxMisses + 10 {
		if j.confirmsAbsence(sendKey{entryID: fmt.Sprint(i)}, absent, j.now) {
			t.Fatal("a first look proved something")
		}
		j.now = j.now.Add(time.Millisecond)
	}
	if len(j.firstMisses) != maxMisses {
		t.Errorf("%d looks are remembered", len(j.firstMisses))
	}
	late := j.now.Add(outbox.AbsentGap)
	if !j.confirmsAbsence(sendKey{entryID: fmt.Sprint(maxMisses)}, absent, late) {
		t.Error("a young look was forgotten")
	}
	if j.confirmsAbsence(sendKey{entryID: "0"}, absent, late) {
		t.Error("the oldest look was kept")
	}
}

// Rules: OUT-15.13
func TestVerifierIsSafeForConcurrentUse(t *testing.T) {
	j := newJudge(t)
	j.peer.message = []page{missing()}
	var verifying sync.WaitGroup
	for i := range 8 {
		verifying.Go(func() {
			entry := anEntry()
			entry.ID = fmt.Sprint("ob_", i%4)
			if verdict, err := j.Verify(t.Context(), entry); verdict != unclear || err == nil {
				t.Errorf("verdict %d (%v) without any gap", verdict, err)
			}
		})
	}
	verifying.Wait()
	if j.Kind() != "opencode" || mustDeliverer(t, "http://localhost:1", Options{}).Kind() != j.Kind() {
		t.Error("a verifier judges the sends of its own kind")
	}
}

// Of an entry from a restored backup, a message of any send counts.
// Rules: OUT-19.2
func TestAnySendOfARestoredEntryCounts(t *testing.T) {
	j := newJudge(t)
	entry := anEntry()
	entry.Status, entry.Unknown, entry.PeerID, entry.AttemptNo, entry.Deliverer = outbox.StatusPending, true, "", 0, ""
	other, later := whole("msg_22f2b0caf004zzzzzzzzzzzzzz").body, whole("msg_33f2b0caf0044a1b2c3d4e5f60").body
	for _, step := range []struct {
		after  time.Duration
		answer page
		want   outbox.Verdict
	}{
		{0, page{200, "[" + other + "," + later + "]"}, isThere},
		{0, page{200, "[" + other}, unclear},
		{0, page{200, "null"}, unclear},
		{0, page{500, ""}, unclear},
		{0, page{200, "[" + other + "]"}, unclear},
		{outbox.AbsentGap, page{200, "[]"}, isNot},
	} {
		j.peer.message = []page{step.answer}
		j.after(step.after, entry, step.want)
	}
}

// The standby knows only of the first send, which has failed. The old primary has made a second.
// Rules: OUT-19.2
func TestASendThatTheDatabaseHasForgottenCounts(t *testing.T) {
	const second = "msg_33f2b0caf0044a1b2c3d4e5f60"
	for name, test := range map[string]struct {
		first   page
		session string
	}{
		"the first is missing":  {missing(), whole(second).body},
		"the first has no text": {bare(theMessage), bare(theMessage).body + "," + whole(second).body},
	} {
		t.Run(name, func(t *testing.T) {
			j := newJudge(t)
			j.peer.message = []page{test.first, test.first, {200, "[" + test.session + "]"}}
			j.after(0, anEntry(), unclear)
			j.after(time.Minute, anEntry(), isThere)
		})
	}
}
