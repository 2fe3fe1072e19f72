package main

import (
	"context"
	"strings"

	"github.com/tundish-go/tundish/adapters/jq"
	"github.com/tundish-go/tundish/adapters/payload"
	"github.com/tundish-go/tundish/adapters/postgres"
	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// ours is a client with a store of its own.
type ours struct {
	store storage.Store
	mail  *app.Inbox
}

func openOurs(ctx context.Context, path string) (*ours, error) {
	store, err := openPlace(ctx, path)
	if err != nil {
		return nil, err
	}
	mail, err := app.New(app.Options{
		Store: store, Expressions: jq.New(), Payloads: payload.New(),
		Retention: func(string) inbox.Retention { return inbox.Retention{} },
	})
	if err != nil {
		return nil, err
	}
	rules := inbox.DefaultRules("q")
	_, err = mail.Subscribe(ctx, app.Subscribe{Name: "s", Subscriber: "w", Rules: &rules})
	return &ours{store, mail}, err
}

// openPlace opens a file or a schema of a server.
func openPlace(ctx context.Context, path string) (place, error) {
	if strings.Contains(path, "://") {
		return postgres.Open(path)
	}
	return openStore(ctx, path)
}

func (o *ours) publish(ctx context.Context, payload string) error {
	_, err := o.mail.Publish(ctx, app.Message{Queue: "q", Payload: []byte(payload)})
	return err
}

func (o *ours) close() error { return o.store.Close() }
