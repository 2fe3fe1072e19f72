// This program was written against the release 0.9.0. Never adapt it to a later one.
package main

import (
	"context"
	"fmt"
	"log"
	"os"

	"github.com/tundish-go/tundish"
	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain/inbox"
)

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func main() {
	ctx := context.Background()
	box := must(tundish.Open(ctx, tundish.Options{Database: "inbox.db", NoConfig: true}))
	defer box.Close()

	// The rules that are left out get their defaults.
	must(box.Subscribe(ctx, app.Subscribe{Name: "log", Subscriber: "ann", Rules: &inbox.Rules{Queue: "ci"}}))
	must(box.Publish(ctx, tundish.Message{Queue: "ci", Payload: []byte(`"the build is green"`)}))
	pulled := must(box.Pull(ctx, app.Pull{Subscription: "log", Subscriber: "ann"}, os.Stdout))
	fmt.Println(pulled.Delivered)
}
