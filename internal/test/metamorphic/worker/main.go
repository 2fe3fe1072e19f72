// Command worker runs operations on an inbox for the tests of the package above:
// it reads requests from standard input, a JSON document a line, and answers
// each in a line.
package main

import (
	"context"
	"fmt"
	"os"

	"github.com/tundish-go/tundish/adapters/postgres"
	"github.com/tundish-go/tundish/internal/lib/address"
	"github.com/tundish-go/tundish/internal/test/metamorphic"
	"github.com/tundish-go/tundish/ports/storage"
)

func main() {
	if err := metamorphic.Serve(context.Background(), os.Stdin, os.Stdout, openAny); err != nil {
		fmt.Fprintln(os.Stderr, "worker:", err)
		os.Exit(1)
	}
}

// openAny opens a file with the driver of this build, or a schema on a server.
func openAny(ctx context.Context, place string) (storage.Store, error) {
	if address.Is(place) {
		return postgres.Open(place)
	}
	return open(ctx, place)
}
