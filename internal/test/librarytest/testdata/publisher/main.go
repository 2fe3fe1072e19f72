// Command publisher publishes from one goroutine until it is killed. It prints what the client of
// load_test.go prints. Every second message has a dedupe id, and is repeated after a failure. For one
// that is certainly not stored, it prints the id 0.
package main

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"time"

	"github.com/tundish-go/tundish"
	"github.com/tundish-go/tundish/ports/storage"
)

func main() {
	ctx := context.Background()
	box, err := tundish.Open(ctx, tundish.Options{Config: os.Args[1]})
	if err != nil {
		panic(err)
	}
	for n := 0; ; n++ {
		m := tundish.Message{Queue: "q", Payload: []byte(`"` + rand.Text() + `"`)}
		if n%2 == 0 {
			m.Dedupe = string(m.Payload)
		}
		done, err := box.Publish(ctx, m)
		for err != nil {
			time.Sleep(50 * time.Millisecond) // leaves the processor to the server that starts
			if m.Dedupe == "" {
				break
			}
			done, err = box.Publish(ctx, m)
		}
		if !errors.Is(err, storage.ErrUnknown) {
			fmt.Println(done.ID, string(m.Payload), 0)
		}
	}
}
