// Skips keeps track of the tests that make test skips.
//
//	skips record LOG COMMAND...   run go test -json or pytest -rs, print its progress, and append its skips to LOG
//	skips list LOG DECLARED       print LOG; with CI=true, fail on a skip that DECLARED lacks
//	skips root LOG                print the arguments of go test for the skipped tests that need root
//
// A line of LOG has a package, a test and a reason, separated by tabs.
package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"time"
)

func main() {
	if err := run(context.Background(), os.Stdout, os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, "skips:", err)
		os.Exit(1)
	}
}

func run(ctx context.Context, out io.Writer, args []string) error {
	switch {
	case len(args) > 2 && args[0] == "record":
		return record(out, args[1], exec.CommandContext(ctx, args[2], args[3:]...), 15*time.Second)
	case len(args) == 3 && args[0] == "list":
		return list(out, args[1], args[2])
	case len(args) == 2 && args[0] == "root":
		return forRoot(out, args[1])
	}
	return errors.New("usage: skips record LOG COMMAND... | list LOG DECLARED | root LOG")
}
