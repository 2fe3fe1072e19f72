package agentcmd

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/tundish-go/tundish/internal/agent"
	"github.com/tundish-go/tundish/internal/cli"
	"github.com/tundish-go/tundish/ports/storage"
)

// run plans the changes for all hosts, and then confirms, applies and reports them. So it finds
// all errors that it can before it changes anything (SETUP-1, SES-1).
func (s *setup) run(ctx context.Context, args []string) (err error) {
	if err := s.verify(); err != nil {
		return err
	}
	typed := slices.ContainsFunc(s.env.Args, func(word string) bool { return word == "--as" || strings.HasPrefix(word, "--as=") })
	if !typed && (len(args) == 0 || s.as != s.env.Getenv(agent.NameVariable)) {
		s.as = "" // the name of the session that runs init is no role for all the others
	}
	if s.place, err = s.env.Place(s.project); err != nil {
		return err
	}
	hosts, err := s.hosts(args)
	switch {
	case err != nil:
		return err
	case len(hosts) == 0:
		s.env.Print("no host has a hook of tundish\n")
		return nil
	case s.check:
		for _, host := range hosts {
			err = errors.Join(err, s.checkHost(ctx, s.waking(host, s.wake)))
		}
		return err
	}
	plans, err := s.plan(ctx, hosts)
	if err != nil {
		return err
	}
	if s.print {
		return s.preview(plans)
	}
	if err := s.confirm(plans, len(args) > 0); err != nil {
		return err
	}
	if err := s.approveHosts(ctx); err != nil {
		return err
	}
	for _, p := range plans {
		if err := s.apply(ctx, p); err != nil {
			return err
		}
		s.report(ctx, p)
	}
	if s.namesSessions() {
		s.tellSessions(ctx, plans[0])
	}
	return s.offerNotifications()
}

// namesSessions reports whether the call installs hooks that give each session its own name.
func (s *setup) namesSessions() bool { return s.as == "" && !s.remove }

// confirm shows each change and asks about it on a terminal. A removal for which no host was
// named gets one question instead, and hooks that name sessions get none.
func (s *setup) confirm(plans []*hostPlan, named bool) error {
	var titles []string
	var changes []*agent.Change
	for _, p := range plans {
		titles, changes = append(titles, p.host.Title), append(changes, p.changes...)
	}
	switch {
	case s.namesSessions():
		return nil
	case s.remove && !named:
		return s.env.Confirm(s.yes, "Remove tundish from %s?", strings.Join(titles, ", "))
	}
	for _, change := range changes {
		if err := confirmChange(s.env, change, s.yes); err != nil {
			return err
		}
	}
	return nil
}

// apply changes the database and the files of one host.
func (s *setup) apply(ctx context.Context, p *hostPlan) error {
	defer s.unwatch(ctx, p)
	defer s.switchWaking(ctx, p)
	if s.namesSessions() || s.allow {
		if err := createDatabase(ctx, s.env); err != nil {
			return err
		}
	}
	if err := s.subscribe(ctx, p); err != nil {
		return err
	}
	for _, change := range p.changes {
		if err := change.Apply(); err != nil {
			return err
		}
		if !s.namesSessions() { // that report sums the changes up
			s.tellChange(change)
		}
		s.noteShared(change)
	}
	return nil
}

// createDatabase creates the database, since a sandbox can only open a folder that exists.
func createDatabase(ctx context.Context, env *cli.Env) error {
	_, path, err := env.Configuration()
	if err != nil {
		return err
	}
	return env.WithStore(ctx, path, env.Warn, func(store cli.Store) error {
		if there, err := env.Exists(ctx); there || err != nil {
			return err
		}
		return store.Update(ctx, func(storage.Writer) error { return nil })
	})
}
