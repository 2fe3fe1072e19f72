package tundish

import (
	"cmp"
	"context"
	"log/slog"
	"reflect"
	"slices"

	"github.com/tundish-go/tundish/app/outbox"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/receivers"
	"github.com/tundish-go/tundish/internal/routes"
	"github.com/tundish-go/tundish/ports/storage"
)

// Outbox returns an outbox on the inbox's database. It uses the settings under "outbox:" in the
// configuration, as Open read them (LIB-6). Create one for the whole program, and let its calls
// return before Close.
//
// The zero value of o is valid. Drain and each field of Config override the configuration unless
// they are zero, and Routes take precedence over the configured routes. Log defaults to
// the inbox's. Store must be nil. For an invalid setting, or a token that cannot be read, the
// error has code [domain.Invalid].
func (in *Inbox) Outbox(o outbox.Options) (*outbox.Service, error) {
	if o.Store != nil {
		return nil, &domain.Error{
			Code: domain.Invalid, Text: "Options.Store is set, but this outbox uses the inbox's database",
			Remedy: "leave it nil, or call outbox.New",
		}
	}
	if err := routes.CheckConfig(*in.outbox); err != nil {
		return nil, err
	}
	o.Log = cmp.Or(o.Log, in.log, slog.Default())
	builder := routes.Builder{Receivers: receivers.New(in.publishPrompt)}
	configured, err := builder.Routes(nil, *in.outbox)
	if err != nil {
		return nil, err
	}
	if err := builder.CheckReady(func(warning string) { o.Log.Warn("tundish: " + warning) }); err != nil {
		return nil, err
	}
	o.Store, _ = in.store.(storage.Outbox) // all stores that Open creates implement it
	o.Routes = slices.Concat(o.Routes, configured)
	o.Config = withDefaults(o.Config, in.outbox.Config)
	o.Drain = cmp.Or(o.Drain, in.outbox.Drain)
	return outbox.New(o)
}

// publishPrompt publishes a prompt as an item, for routes that deliver to a queue.
func (in *Inbox) publishPrompt(ctx context.Context, queue, key, dedupe string, payload []byte) error {
	_, err := in.Publish(ctx, Message{Queue: queue, Key: &key, Payload: payload, Dedupe: dedupe})
	return err
}

// withDefaults returns c with its zero fields taken from defaults.
func withDefaults(c, defaults outbox.Config) outbox.Config {
	to, from := reflect.ValueOf(&c).Elem(), reflect.ValueOf(defaults)
	for i := range to.NumField() {
		if to.Field(i).IsZero() {
			to.Field(i).Set(from.Field(i))
		}
	}
	return c
}
