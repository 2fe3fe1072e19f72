package web

import (
	"context"
	"time"
)

// announcePerson opens the person's mailbox, and marks it as being read until ctx ends, so that
// agents can write to the person. It waits for the database instead of creating it, because a new
// user may open the page first (WEB-3).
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
