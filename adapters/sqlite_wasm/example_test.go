package sqlitewasm_test

import (
	"context"
	"fmt"
	"log"
	"os"
	"path/filepath"

	"github.com/tundish-go/tundish/adapters/jq"
	"github.com/tundish-go/tundish/adapters/payload"
	sqlitewasm "github.com/tundish-go/tundish/adapters/sqlite_wasm"
	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// Package app runs on the store of your choice, and links no other. In place of this one, pass that of
// sqlitecgo.Open, postgres.Open or memory.New().Open, or your own.
func Example() {
	ctx := context.Background()
	folder, err := os.MkdirTemp("", "tundish")
	check(err)
	defer os.RemoveAll(folder)
	store, err := sqlitewasm.Open(ctx, filepath.Join(folder, "inbox.db"), sqlitewasm.Options{})
	check(err)
	defer store.Close()

	reportFailures(ctx, store)
	// Output:
	// published as 1
	// tundish: subscription=red subscriber=fixer delivered=1 more=0 unacked=0 parked=0 errors=0 dropped=0 lease=0
	// web has failed
}

func reportFailures(ctx context.Context, store storage.Store) {
	mail, err := app.New(app.Options{Store: store, Expressions: jq.New(), Payloads: payload.New()})
	check(err)

	published, err := mail.Publish(ctx, app.Message{Queue: "ci", Payload: []byte(`{"repo": "web", "ok": false}`)})
	check(err)
	fmt.Println("published as", published.ID)

	rules := inbox.DefaultRules("ci")
	rules.Filter, rules.Template = ".payload.ok == false", `"\(.payload.repo) has failed"`
	_, err = mail.Subscribe(ctx, app.Subscribe{Name: "red", Subscriber: "fixer", Rules: &rules})
	check(err)
	_, err = mail.Pull(ctx, app.Pull{Subscription: "red", Subscriber: "fixer"}, os.Stdout)
	check(err)
}

func check(err error) {
	if err != nil {
		log.Panic(err)
	}
}
