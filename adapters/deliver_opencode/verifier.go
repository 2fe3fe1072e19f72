package deliveropencode

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/tundish-go/tundish/domain/outbox"
	"github.com/tundish-go/tundish/ports/delivery"
)

const (
	// textlessGap is the minimum time between two checks that prove that a message stays
	// without its text. The server may only be slow.
	textlessGap = 30 * time.Second
	// maxFirst is how many first checks are remembered.
	maxFirst = 4096
)

// Verifier finds out whether a message is in its session. It is safe for concurrent
// use.
//
// A message is absent if two verifications, far enough apart, do not find it in a
// session that exists. The time of the first one is remembered here, on a clock that
// never jumps. Another process starts again.
type Verifier struct {
	server server
	now    func() time.Time

	mu    sync.Mutex
	first map[send]look
}

// send is one send of an entry.
type send struct {
	entryID string
	attempt int
	peerID  string
}

// look is a check that did not find the whole message.
type look struct {
	at   time.Time // when it ended
	seen messageState
}

func _() delivery.Verifier { return (*Verifier)(nil) }

// NewVerifier returns a verifier for the server at an http or https address. An address
// with a password or a query is refused with code Invalid.
func NewVerifier(address string, options Options) (*Verifier, error) {
	s, err := newServer(address, options)
	if err != nil {
		return nil, err
	}
	return &Verifier{server: s, now: time.Now, first: make(map[send]look)}, nil
}

// Kind is "opencode".
func (*Verifier) Kind() string { return Kind }

// Verify asks for the message of the last send. If the message has its text, it was
// delivered. It is absent if two calls did not find it, at least outbox.AbsentGap
// apart, or found it without its text, 30 seconds apart. The server must know the
// session each time. For an entry from a restored backup, Verify looks for a message of
// any send.
func (v *Verifier) Verify(ctx context.Context, entry outbox.Entry) (outbox.Verdict, error) {
	restored := entry.Status == outbox.StatusPending
	if !restored && !isMessageID(entry.PeerID) {
		return outbox.VerdictInconclusive, errors.New("the last send has no id of a message")
	}
	key := send{entry.ID, entry.AttemptNo, entry.PeerID}
	begun := v.now()
	// If the server does not know the session, a missing message proves nothing.
	in, err := v.server.session(ctx, entry.SessionID, always)
	if err != nil {
		return outbox.VerdictInconclusive, fmt.Errorf("the session cannot be checked: %w", err)
	}
	var seen messageState
	var missing error
	switch {
	case in.version2:
		seen, missing = v.server.look2(ctx, entry)
	case restored:
		seen, missing = v.server.find(ctx, entry.SessionID, entry.ID)
	default:
		seen, missing = v.server.look(ctx, entry.SessionID, entry.PeerID)
	}
	switch seen {
	case stored:
		v.forget(key)
		return outbox.VerdictDelivered, nil
	case unknown:
		return outbox.VerdictInconclusive, missing
	}
	if v.again(key, seen, begun) {
		return outbox.VerdictAbsent, nil
	}
	return outbox.VerdictInconclusive, fmt.Errorf("%w, and is asked once more", missing)
}

// again reports whether a check that began at begun is the second one that proves
// absence. Otherwise it may become the first.
func (v *Verifier) again(key send, seen messageState, begun time.Time) bool {
	gap := outbox.AbsentGap
	if seen == textless {
		gap = textlessGap
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	before, ok := v.first[key]
	switch {
	case !ok || before.seen != seen:
		v.makeRoom()
		v.first[key] = look{v.now(), seen}
		return false
	case begun.Sub(before.at) < gap:
		return false
	}
	delete(v.first, key)
	return true
}

func (v *Verifier) forget(key send) {
	v.mu.Lock()
	defer v.mu.Unlock()
	delete(v.first, key)
}

// makeRoom forgets the oldest check if there are too many. Its send then needs another
// one.
func (v *Verifier) makeRoom() {
	if len(v.first) < maxFirst {
		return
	}
	var oldest send
	var at time.Time
	for key, l := range v.first {
		if at.IsZero() || l.at.Before(at) {
			oldest, at = key, l.at
		}
	}
	delete(v.first, oldest)
}
