package reconcile

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"slices"
	"time"

	"github.com/tundish-go/tundish/app"
	rules "github.com/tundish-go/tundish/cmd/internal/domain/session"
	"github.com/tundish-go/tundish/cmd/internal/host"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/lib/home"
)

// Automatic names and branch subscriptions belong to a random id of the user, because different
// people can have the same login name on different machines. A database in a file is used on a
// single machine, so it can keep a backup of the id under each login name. A rebuilt container or a
// new laptop restores the id from that backup (SES-18).

func userStateName() string { return "sessions/user/" + domain.Escape(home.Login()) }

// User returns the user's id. If the home folder has none, it restores the id from the database or
// creates a new one.
func (r *Reconciler) User(ctx context.Context, in *app.Internal) (id string, err error) {
	if id = r.Records.User(); id != "" {
		return id, nil
	}
	var kept inbox.State
	if !r.Server {
		if kept, err = in.State(ctx, userStateName()); err != nil {
			return "", err
		}
	}
	id = cmp.Or(string(kept.Data), rand.Text())
	return id, r.Records.SetUser(id)
}

// backUpUserID stores the user's id in a local database, unless the database has one already.
func (r *Reconciler) backUpUserID(ctx context.Context, in *app.Internal) error {
	id := r.Records.User()
	if r.Server || id == "" {
		return nil
	}
	if kept, err := in.State(ctx, userStateName()); err != nil || kept.Version != 0 {
		return err
	}
	const century = 100 * 365 * 24 * time.Hour
	_, err := in.CommitState(ctx, app.StateChange{Name: userStateName(), Keep: century, Data: func([]int64) ([]byte, error) { return []byte(id), nil }})
	if errors.Is(err, app.ErrStateChanged) {
		return nil
	}
	return err
}

// AfterRestore must be called after the database was restored or imported. It closes the sessions
// in the restored data, so that they do not hold back retention. New sessions in a folder then get
// the same names as before the backup, and the open sessions are subscribed again (SES-18).
func (r *Reconciler) AfterRestore(ctx context.Context, in *app.Internal) error {
	agents, err := in.Agents(ctx)
	var hosts []string
	for _, name := range host.Names() {
		agentHost, _ := host.Find(name)
		hosts = append(hosts, cmp.Or(agentHost.Sessions.ShortName, name))
	}

	agents = slices.DeleteFunc(agents, func(a app.Agent) bool {
		stem := rules.StemOf(a.Name, hosts)
		if stem == "" {
			return true // it is a role
		}
		// A role may look like an automatic name. But the stem of a real one, such as app in
		// app.claude, is reserved for a folder.
		lookupErr := in.List(ctx, app.List{Subscription: inbox.Reservation(stem, "").Name}, nil)
		return lookupErr != nil
	})
	if err != nil || len(agents) == 0 && !r.Records.Used() {
		return err
	}

	return r.Run(ctx, in, func(ctx context.Context, set *rules.KnownSessions) (*rules.Session, error) {
		kept, err := in.State(ctx, userStateName())
		if err == nil && kept.Version != 0 {
			err = r.Records.SetUser(string(kept.Data))
		}

		known := map[string]bool{}
		for _, s := range append(r.Records.Closed(), set.Open...) {
			known[rules.StemOf(s.Name, hosts)] = true
		}
		for _, a := range agents {
			if set.OpenElsewhere(a.Name) {
				continue
			}
			err = errors.Join(err, in.CloseSession(ctx, a.Name))
			// The restored data has no id of the user, so the owner of the name is unknown. Free
			// the name for the first folder with the same base name.
			if stem := rules.StemOf(a.Name, hosts); kept.Version == 0 && !r.Server && !known[stem] {
				_, _ = in.Delete(ctx, inbox.Reservation(stem, "").Name) // there may be none
				known[stem] = true
			}
		}

		for _, s := range set.Open {
			s.Rebind = true
		}
		return nil, err
	})
}
