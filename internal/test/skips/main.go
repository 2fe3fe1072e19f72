// Skips records the result of each test that make runs, and reports which tests were skipped and why.
//
//	skips record LOG COMMAND...   run go test -json or pytest, print its progress, and append its results to LOG
//	skips summary LOG DECLARED    print the totals of LOG; with CI=true, fail on a skip that DECLARED lacks
//	skips root LOG                print the arguments of go test for the skipped tests that need root
//
// A line of LOG has an outcome, a package, a test and a reason, separated by tabs. Pytest needs the options -rpfEs and
// --no-fold-skipped, with which it lists each test.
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
	case len(args) == 3 && args[0] == "summary":
		return summarize(out, args[1], args[2])
	case len(args) == 2 && args[0] == "root":
		return forRoot(out, args[1])
	}
	return errors.New("usage: skips record LOG COMMAND... | summary LOG DECLARED | root LOG")
}
