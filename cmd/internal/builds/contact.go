package builds

import "context"

// Contact is what the sessions' poller knows about this user's access to a server. The zero value means that
// it knows nothing, or that its polls fail.
type Contact uint8

// The other values of Contact.
const (
	Read     Contact = iota + 1 // it polls a branch there, and no poll is failing
	HeldBack                    // the server wants no requests for now
)

// Contacts returns the Contact with each server, by its name.
func (b *Builds) Contacts(ctx context.Context) (map[string]Contact, error) {
	branches, err := b.Branches(ctx)
	if err != nil {
		return nil, err
	}
	contacts, pollerRuns := map[string]Contact{}, b.Sessions.PollerPID() != 0
	for _, branch := range branches {
		if pollerRuns && branch.Session != nil && branch.Polled {
			contacts[branch.KnownServer()] = Read
		}
	}

	alerts, err := readAlerts(ctx, b.Inbox, b.Now(), WatchAlertAge)
	facts := buildFacts{branches: branches}
	for _, alert := range alerts {
		switch server := alert.branch.Server; {
		case !alert.isOwn || alert.Code == WatchMuted || !facts.isCurrent(alert):
		case alert.Cause == RateLimited:
			contacts[server] = HeldBack
		case contacts[server] == Read:
			delete(contacts, server)
		}
	}
	return contacts, err
}
