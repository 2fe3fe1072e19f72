package app

import (
	"context"
	"errors"
	"slices"
	"sync"

	"github.com/tundish-go/tundish/app/internal/txn"
)

// A backlog consists of the messages that still await only their ids after a transaction has released a full batch. A
// new message with a key must follow them. So it is not stored yet: its call numbers the backlog, in as many
// transactions as that takes, and tries again (LIB-18.8).

// errBacklog rolls back a transaction that has a blocked follower. Callers of the Inbox never see it.
var errBacklog = errors.New("app: earlier messages must get their ids first")

// follower is a call that stores a message with a key in a queue.
type follower struct {
	// backlogEnd is the last message of the first backlog that the call has met. The call does not wait for later
	// ones, so other publishers cannot keep it waiting forever.
	backlogEnd place
	isBlocked  bool // the latest transaction has not released all messages through backlogEnd
}

// followersOf returns a new follower if one of a call's drafts has a key, and otherwise none.
func followersOf(drafts ...Draft) []*follower {
	if slices.ContainsFunc(drafts, func(d Draft) bool { return d.key != nil }) {
		return []*follower{{}}
	}
	return nil
}

func anyIsBlocked(followers []*follower) bool {
	return slices.ContainsFunc(followers, func(f *follower) bool { return f.isBlocked })
}

// blockFollowers decides which followers of a part must wait, after a full batch through lastReleased was released.
func (in *Inbox) blockFollowers(r txn.Reader, part insertion, lastReleased place, now int64) error {
	if len(part.followers) == 0 || in.store.Server == nil {
		return nil
	}
	last, err := lastWaiting(r, part.queue, now)
	if err != nil {
		return err
	}

	for _, f := range part.followers {
		if f.backlogEnd == (place{}) {
			f.backlogEnd = last
		}
		f.isBlocked = f.backlogEnd != (place{}) && lastReleased.isBefore(f.backlogEnd)
	}
	if anyIsBlocked(part.followers) && !part.leavesOutBlocked {
		return errBacklog
	}
	return nil
}

// numberBacklog turns the messages of a queue into items, as far as its blocked followers need.
func (in *Inbox) numberBacklog(ctx context.Context, queue string, followers []*follower) error {
	if !anyIsBlocked(followers) {
		return nil
	}
	defer in.numbering.enter(ctx, queue)()

	for _, f := range followers {
		if _, err := in.releaseThrough(ctx, queue, f.backlogEnd); err != nil {
			return err
		}
		f.isBlocked = false
	}
	return nil
}

// queueSlots admits one goroutine at a time to each queue. Otherwise, all calls that wait for one backlog would
// compete for the write lock and the server's connections. It is safe for concurrent use.
type queueSlots struct {
	mu     sync.Mutex // guards byName, and the users of each slot
	byName map[string]*queueSlot
}

type queueSlot struct {
	semaphore chan struct{}
	users     int // the goroutines that hold the slot or wait for it
}

// enter waits for the queue's slot. It also returns when ctx ends, because the store then returns its error for that.
func (s *queueSlots) enter(ctx context.Context, queue string) (leave func()) {
	s.mu.Lock()
	slot := s.byName[queue]
	if slot == nil {
		slot = &queueSlot{semaphore: make(chan struct{}, 1)}
		s.byName[queue] = slot
	}
	slot.users++
	s.mu.Unlock()

	isAdmitted := false
	select {
	case slot.semaphore <- struct{}{}:
		isAdmitted = true
	case <-ctx.Done():
	}

	return func() {
		if isAdmitted {
			<-slot.semaphore
		}
		s.mu.Lock()
		defer s.mu.Unlock()
		if slot.users--; slot.users == 0 {
			delete(s.byName, queue)
		}
	}
}
