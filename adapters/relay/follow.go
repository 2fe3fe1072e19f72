package relay

import (
	"context"
	"slices"

	"github.com/tundish-go/tundish/adapters/relay/internal/adoption"
)

// A restore or another file can give the inbox another identity while a program runs (LIB-8.14). Add does
// not look for that, because each of the application's transactions would pay for it. The movers, the watchdog
// and Close do. They readdress the rows under each name that the program has used, and go on doing so, since
// another program may still add some before it notices.

// standing is what a program knows of its inbox. It is replaced, and never changed.
type standing struct {
	member                     // has only a name and an identity until register has succeeded
	isInFirstDatabase bool     // the inbox had used no other application database before this one
	formerNames       []string // those of the inboxes that this one has replaced while the program ran
}

// names returns all names under which rows wait for the inbox.
func (s *standing) names() []string { return append([]string{s.name}, s.formerNames...) }

// replacedBy returns the standing after another inbox has taken this one's place.
func (s *standing) replacedBy(identity adoption.Identity, name string) *standing {
	former := s.names()
	mayBeNeighborsName := s.databaseID == "" && s.name != uniqueName(s.Identity)
	former = slices.DeleteFunc(former, func(n string) bool { return n == s.name && mayBeNeighborsName })
	return &standing{member: member{name: name, Identity: identity}, formerNames: former}
}

// follow takes over the identity that the inbox has now, and readdresses the rows under former names. As long
// as the identity is the first one, it only reads the inbox.
func (r *Relay) follow(ctx context.Context) error {
	if err := r.refreshIdentity(ctx); err != nil || len(r.self.Load().formerNames) == 0 {
		return err
	}
	if err := r.register(ctx); err != nil {
		return err
	}

	self := r.self.Load()
	for _, former := range self.formerNames {
		if former == self.name { // its backup is in place again
			continue
		}
		waiting, err := r.table.waitingFor(ctx, former)
		if err == nil && waiting.hasOwn {
			_, err = r.table.exec(ctx, "update", readdressSQL(former, self.name))
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// refreshIdentity reads the inbox's identity, and gives it one if it has none. It fails if the inbox is gone.
func (r *Relay) refreshIdentity(ctx context.Context) error {
	known := r.self.Load()
	stored, err := r.inbox.State(ctx, identityState)
	if err != nil {
		return err
	}
	if identity, err := parseIdentity(stored); err == nil && identity.ID == known.ID {
		return nil
	}
	identity, name, err := ensureIdentity(ctx, r.inbox, r.inboxPath)
	if err != nil || identity.ID == known.ID {
		return err
	}
	if r.self.CompareAndSwap(known, known.replacedBy(identity, name)) { // otherwise another call came first
		r.log().WarnContext(ctx, "tundish: another inbox has taken this one's place; the messages that wait in Options.AppDB go to the new one",
			"old", known.name, "new", name)
	}
	return nil
}

// currentNames returns the names under which rows wait for the inbox that is in place now. It writes nothing.
func (r *Relay) currentNames(ctx context.Context) ([]string, error) {
	names := r.self.Load().names()
	named, err := r.inbox.State(ctx, nameState)
	if err != nil {
		return nil, err
	}

	if named.Version != 0 && !slices.Contains(names, string(named.Data)) {
		names = append(names, string(named.Data))
	}
	return names, nil
}

// followBeforeClose keeps a program that ends soon after a restore from leaving rows under a former name.
func (r *Relay) followBeforeClose(ctx context.Context) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), closeTime)
	defer cancel()
	for _, name := range r.self.Load().names() {
		if waiting, _ := r.table.waitingFor(ctx, name); waiting.hasOwn {
			_ = r.follow(ctx) // other programs warn of the rows that stay
			return
		}
	}
}
