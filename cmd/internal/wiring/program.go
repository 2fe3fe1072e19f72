// Package wiring assembles the [cli.Program] that both executables run, from the SQLite driver, the
// jq and JSON adapters, and the process's streams. Start reading at [Program]. commands.go lists
// the commands.
package wiring

import (
	"log"
	"os"

	"github.com/tundish-go/tundish/adapters/jq"
	"github.com/tundish-go/tundish/adapters/payload"
	"github.com/tundish-go/tundish/cmd/internal/cli"
	"github.com/tundish-go/tundish/internal/lib/stdio"
	"github.com/tundish-go/tundish/ports"
)

// version is the newest one in CHANGELOG.md. The Makefile and the Python build read this line.
const version = "0.16.0"

// Program returns the parts of the program that tundish and tundish-net have in common. It also points the
// default logger at the program's standard error.
func Program() cli.Program {
	// A closed pipe must make a write fail, so that a pull rolls back (PULL-12) and a worker keeps its jobs.
	stdout, stderr, output := os.Stdout, stdio.WithoutSIGPIPE(os.Stderr), outputState()
	if output != stdio.Closed { // otherwise descriptor 1 itself must be closed before tundish-net starts
		stdout = stdio.WithoutSIGPIPE(stdout)
	}
	log.SetOutput(stderr)

	return cli.Program{
		Version:     version,
		Driver:      driver(),
		Clock:       ports.SystemClock(),
		Expressions: func() ports.Expressions { return jq.New() },
		Payloads:    func() ports.Payloads { return payload.New() },
		Commands:    commands(),
		Args:        os.Args[1:],
		Getenv:      os.Getenv,
		Stdin:       os.Stdin,
		Stdout:      stdout,
		Stderr:      stderr,
		Output:      output,
	}
}
