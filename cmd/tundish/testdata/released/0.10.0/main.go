// This program was written against the release 0.10.0. Never adapt it to a later one.
package main

import (
	"context"
	"fmt"
	"io"
	"log"
	"strings"

	"github.com/tundish-go/tundish"
	"github.com/tundish-go/tundish/adapters/jq"
	"github.com/tundish-go/tundish/adapters/memory"
	"github.com/tundish-go/tundish/adapters/payload"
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
	chosen := must(app.New(app.Options{Store: memory.New().Open(), Expressions: jq.New(), Payloads: payload.New()}))
	box := &tundish.Inbox{Inbox: chosen}

	must(box.Subscribe(ctx, app.Subscribe{Name: "log", Subscriber: "ann", Rules: &inbox.Rules{Queue: "ci"}}))
	must(box.Publish(ctx, tundish.Message{Queue: "ci", Payload: []byte(`"` + strings.Repeat("long ", 1000) + `"`)}))
	must(box.Pull(ctx, app.Pull{Subscription: "log", Subscriber: "ann", MaxBytes: 1024, Form: func(plan inbox.Plan) ([]byte, error) {
		fmt.Println(plan.Batches[0].Items, plan.Batches[0].Truncated)
		return nil, nil
	}}, io.Discard))
	fmt.Println(box.Close())
}
