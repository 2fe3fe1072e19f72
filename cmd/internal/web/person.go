package web

import (
	"context"
	"time"
)

// announcePerson lets agents write to the person who uses the page. It opens the person's mailbox,
// and until ctx ends, holds a lock file that shows agents that the page is open. If there is no
// database yet, as when a new user opens the page first, it waits for the database instead of
// creating it (WEB-3).
func (s *server) announcePerson(ctx context.Context) {
	for s.IsDatabaseAbsent(ctx) {
		select {
		case <-ctx.Done():
			return
		case <-time.After(time.Second):
		}
	}
	_ = s.Inbox.OpenMailbox(ctx, s.Person) // if this fails, the first message to the person opens it
	defer s.Sessions.LockAsReader(s.Person)()
	<-ctx.Done()
}
