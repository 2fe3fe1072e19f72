// This program was written against the release c245ae9. Never adapt it to a later one.
package main

import (
	"context"
	"errors"
	"fmt"
	"log"

	"github.com/tundish-go/tundish/adapters/jq"
	"github.com/tundish-go/tundish/adapters/memory"
	sqlite "github.com/tundish-go/tundish/adapters/sqlite_wasm"
	"github.com/tundish-go/tundish/app/outbox"
	rules "github.com/tundish-go/tundish/domain/outbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// Both wrappers embed a store, and refuse the workspaces of other tenants.
type (
	guardedMemory struct{ *memory.Store }
	guardedFile   struct{ *sqlite.Store }
)

func (g guardedMemory) UpdateLane(ctx context.Context, lane rules.Lane, fn func(storage.LaneWriter) error) error {
	return guard(ctx, g.Store, lane, fn)
}

func (g *guardedFile) UpdateLane(ctx context.Context, lane rules.Lane, fn func(storage.LaneWriter) error) error {
	return guard(ctx, g.Store, lane, fn)
}

func guard(ctx context.Context, store storage.Outbox, lane rules.Lane, fn func(storage.LaneWriter) error) error {
	if lane.Workspace != "ours" {
		return errors.New("another tenant")
	}
	return store.UpdateLane(ctx, lane, fn)
}

func main() {
	ctx := context.Background()
	file, err := sqlite.Open(ctx, "prompts.db", sqlite.Options{Expressions: jq.New()})
	if err != nil {
		log.Fatal(err)
	}
	defer file.Close()
	for _, store := range []storage.Outbox{guardedMemory{memory.New().Open()}, &guardedFile{file}} {
		prompts, err := outbox.New(outbox.Options{Store: store})
		if err != nil {
			log.Fatal(err)
		}
		for _, workspace := range []string{"ours", "other"} {
			_, err := prompts.Accept(ctx, workspace, "ses_1", "", "", "run the tests", nil)
			fmt.Printf("%T accepts for %s: %v\n", store, workspace, err)
		}
	}
}
