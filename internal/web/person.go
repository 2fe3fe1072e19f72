package web

import (
	"context"
	"time"
)

// announcePerson lets agents know the person while the page is served. It creates no database: it waits
// until there is one, because a new user may open the page first (WEB-3).
func (s *server) announcePerson(ctx context.Context) {
	for s.IsDatabaseAbsent(ctx) {
		select {
		case <-ctx.Done():
			return
		case <-time.After(time.Second):
		}
	}
	_ = s.Inbox.OpenMailbox(ctx, s.Person) // if that fails, the first message to the person does it
	defer s.Sessions.LockAsReader(s.Person)()
	<-ctx.Done()
}
