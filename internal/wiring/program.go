// Package wiring assembles the [cli.Program] that both executables run, from the SQLite driver, the
// jq and JSON adapters, and the process's streams. Start reading at [Program]. commands.go lists
// the commands.
package wiring

import (
	"os"

	"github.com/tundish-go/tundish/adapters/jq"
	"github.com/tundish-go/tundish/adapters/payload"
	"github.com/tundish-go/tundish/internal/cli"
	"github.com/tundish-go/tundish/ports"
)

// version is the newest one in CHANGELOG.md. The Makefile and the Python build read this line.
const version = "0.8.0"

// Program returns the parts of the program that tundish and tundish-net have in common.
func Program() cli.Program {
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
		Stdout:      os.Stdout,
		Stderr:      os.Stderr,
		Output:      outputState(),
	}
}
