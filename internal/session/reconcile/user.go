package reconcile

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"slices"
	"time"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
	rules "github.com/tundish-go/tundish/internal/domain/session"
	"github.com/tundish-go/tundish/internal/host"
	"github.com/tundish-go/tundish/internal/lib/home"
)

// Names and routes belong to a random id of the user, as login names repeat from machine to
// machine. A database in a file is on one machine. So it keeps a copy for each login, from which a
// rebuilt container or a new laptop gets the id back (SES-18).

func userStateName() string { return "sessions/user/" + domain.Escape(home.Login()) }

// User returns the id. A home folder that has none gets one.
func (r *Reconciler) User(ctx context.Context, in *app.Inbox) (id string, err error) {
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

// backUpUserID stores the copy, unless there is one.
func (r *Reconciler) backUpUserID(ctx context.Context, in *app.Inbox) error {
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

// AfterRestore follows a restore or an import. The sessions in that content are gone, and hold no
// retention. Folders get their names back. Open sessions bind again (SES-18).
func (r *Reconciler) AfterRestore(ctx context.Context, in *app.Inbox) error {
	agents, err := in.Agents(ctx)
	var hosts []string
	for _, name := range host.Names() {
		agentHost, _ := host.Find(name)
		hosts = append(hosts, cmp.Or(agentHost.Sessions.Short, name))
	}
	agents = slices.DeleteFunc(agents, func(a app.Agent) bool {
		stem := rules.StemOf(a.Name, hosts)
		return stem == "" || in.List(ctx, app.List{Subscription: inbox.Reservation(stem, "").Name}, nil) != nil // it is a role
	})
	if err != nil || len(agents) == 0 && !r.Records.Used() {
		return err
	}
	return r.Run(ctx, in, func(ctx context.Context, set *rules.SessionSet) (*rules.Session, error) {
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
			// Without the id, nothing tells whose the name was. The first folder that is called so gets it.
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
