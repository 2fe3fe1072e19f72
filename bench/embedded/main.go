// Command embedded is the part of bench that uses the library in one process. It has the SQLite driver
// that tundish has in the same build.
//
// Its arguments are app or shared, what to do, a database, and a number of items or milliseconds.
// With shared, all clients use one Inbox.
package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strconv"
	"strings"

	"github.com/tundish-go/tundish/ports/storage"
)

// place is a file with both halves of tundish in it.
type place interface {
	storage.Store
	storage.Outbox
}

func main() {
	if err := work(context.Background(), os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, "embedded:", err)
		os.Exit(1)
	}
}

func work(ctx context.Context, args []string) error {
	if len(args) != 4 {
		return errors.New("give app or shared, what to do, a database, and a number")
	}
	n, err := strconv.Atoi(args[3])
	if err != nil {
		return err
	}

	what, detail, _ := strings.Cut(args[1], ":")
	switch database := args[2]; {
	case what == "fill":
		return fillOutbox(ctx, database, n)
	case what == "pile":
		return makePile(ctx, detail, database, n)
	case args[0] == "shared":
		return load(ctx, what, detail, database, n)
	default:
		return crowd(ctx, what, detail, database, n)
	}
}

// small returns a payload of about 200 bytes.
func small() string {
	return `{"action":"opened","number":42,"text":"` + strings.Repeat("x", 160) + `"}`
}
