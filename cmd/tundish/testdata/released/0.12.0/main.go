// This program was written against the release 0.12.0. Never adapt it to a later one.
package main

import (
	"context"
	"fmt"
	"log"

	"github.com/tundish-go/tundish/adapters/jq"
	"github.com/tundish-go/tundish/adapters/memory"
	"github.com/tundish-go/tundish/adapters/payload"
	"github.com/tundish-go/tundish/app"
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

	order := app.Message{Queue: "orders", Payload: []byte(`{"order":7}`), DedupeSelector: ".order"}
	first, repeated := must(box.Publish(ctx, order)), must(box.Publish(ctx, order))
	fmt.Println(first.ID, repeated.ID, repeated.Duplicate)
}
