package cli

import (
	"bufio"
	"time"

	"github.com/tundish-go/tundish/internal/config"
	"github.com/tundish-go/tundish/internal/lib/stdio"
)

// Env is what a command works with: the program, the global flags, the output and the
// database. A command is a function that takes an Env and returns a cobra command.
type Env struct {
	Program
	Begun time.Time     // start of the process, from which deadlines count
	Out   *stdio.Output // standard output without a buffer, for items: they count as delivered after the write

	JSON         bool   // --json or --jq was given
	Database     string // path or address of the database, once it is opened
	Changes      bool   // the command may change something
	FailedServer string // address of a server that failed, and is not asked again

	global  struct{ database, config, now string }
	text    *bufio.Writer // writes to Out; flushed at the end of the run
	jq      jqFlag
	helpErr error // of --help for a command that does not exist

	server        Server // nil for a file
	configuration struct {
		read     bool
		settings config.Config
		database string
		err      error
	}
}

// NewEnv returns the Env for one run of a program.
func NewEnv(p Program) *Env {
	out := &stdio.Output{File: p.Stdout, State: p.Output}
	return &Env{Program: p, Begun: time.Now(), Out: out, text: bufio.NewWriter(out)}
}
