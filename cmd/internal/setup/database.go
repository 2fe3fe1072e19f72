package setup

import (
	"context"
	"os"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/service"
	"github.com/tundish-go/tundish/cmd/internal/setup/settings"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/advice"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/domain/jobs"
	"github.com/tundish-go/tundish/internal/lib/address"
	"github.com/tundish-go/tundish/ports/storage"
)

// Contents has the facts about a database that messages about hooks need.
type Contents struct {
	Label         string // the database, as messages name it
	Missing       bool   // there is no database yet
	Bindings      []app.BindingStatus
	Subscriptions []string // also those without subscribers
	Leasing       []string // the subscriptions that lease their items, as those of workers do
	ExampleQueue  string   // the queue to name in suggested commands
}

// ReadDatabase reads the database that flags such as --db select. It does not create a missing
// database.
func (d Deps) ReadDatabase(ctx context.Context, flags []string) (c Contents, err error) {
	c.ExampleQueue = advice.ExampleQueue(nil, nil)
	db := d.DatabaseAt(flags)
	configuration, path, err := db.Configuration()
	if err != nil {
		return c, err
	}
	c.Label = address.FullLabel(path)
	if d.FailedServer != "" && d.FailedServer == path {
		return c, &domain.Error{Code: domain.IO, Text: "the server failed before"}
	}
	if info, err := os.Stat(path); !address.Is(path) && (err != nil || info.Size() == 0) {
		c.Missing = true
		return c, nil
	}

	err = db.WithStore(ctx, path, nil, func(store service.Store) error {
		in, err := db.Inbox(store, configuration)
		if err != nil {
			return err
		}
		if c.Bindings, err = in.Status(ctx); err != nil {
			return err
		}
		if c.Subscriptions, c.Leasing, err = subscriptionNames(ctx, store); err != nil {
			return err
		}
		queues, err := in.Queues(ctx)
		if err != nil {
			return err
		}

		names := make([]string, len(queues))
		for i, q := range queues {
			names[i] = q.Queue
		}
		c.ExampleQueue = advice.ExampleQueue(names, c.Leasing)
		return nil
	})
	return c, err
}

func subscriptionNames(ctx context.Context, store storage.Store) (names, leasing []string, err error) {
	var all []inbox.Subscription
	err = store.View(ctx, func(r storage.Reader) (err error) {
		all, err = r.Subscriptions()
		return err
	})
	for _, sub := range all {
		names = append(names, sub.Name)
		if jobs.GrantsLeases(sub.Rules) {
			leasing = append(leasing, sub.Name)
		}
	}
	return names, leasing, err
}

// DatabaseMismatch returns a message that names both databases if a hook uses a different database
// than the running command. It returns "" if they use the same one, if there is no hook, or if
// either configuration cannot be read.
func (d Deps) DatabaseMismatch(hook settings.Report) string {
	if hook.Subscriber == "" && !hook.Auto {
		return ""
	}
	_, ofHook, err := d.DatabaseAt(hook.Flags).Configuration()
	if err != nil {
		return ""
	}
	_, ofCall, err := d.Database.Configuration()
	if err != nil {
		return ""
	}
	ofHook, ofCall = address.FullLabel(ofHook), address.FullLabel(ofCall)
	if SameFile(ofHook, ofCall) {
		return ""
	}
	return "the hook uses " + ofHook + ", this looks at " + ofCall
}

// SameFile reports whether two paths are equal, or lead to the same file.
func SameFile(a, b string) bool {
	if a == b {
		return true
	}
	first, firstErr := os.Stat(a)
	second, secondErr := os.Stat(b)
	return firstErr == nil && secondErr == nil && os.SameFile(first, second)
}
