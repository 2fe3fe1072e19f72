// This program was written against the release 0.11.0. Never adapt it to a later one.
package main

import (
	"context"
	"fmt"
	"log"

	"github.com/tundish-go/tundish/adapters/jq"
	"github.com/tundish-go/tundish/adapters/memory"
	"github.com/tundish-go/tundish/adapters/payload"
	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/app/outbox"
)

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func main() {
	ctx := context.Background()
	box := must(app.New(app.Options{Store: memory.New().Open(), Expressions: jq.New(), Payloads: payload.New()}))

	published := must(box.Publish(ctx, app.Message{Queue: "orders", Payload: []byte(`{"customer":7}`), KeySelector: ".customer"}))
	fmt.Println(*must(box.Item(ctx, published.ID)).Key)
	fmt.Println(outbox.OrderTurns)
}
