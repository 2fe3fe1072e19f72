package cli

import (
	"bufio"
	"sync"
	"time"

	"github.com/tundish-go/tundish/adapters/config"
	"github.com/tundish-go/tundish/cmd/internal/lib/searchpath"
	"github.com/tundish-go/tundish/internal/lib/home"
	"github.com/tundish-go/tundish/internal/lib/migration"
	"github.com/tundish-go/tundish/internal/lib/stdio"
)

// Env holds the state of one run of the program: the global flags, the output and the database.
// Each command is a function that takes an Env and returns a cobra command.
type Env struct {
	Program
	Begun time.Time     // when the process started; deadlines count from here
	Out   *stdio.Output // unbuffered standard output, for items that count as delivered once written

	JSON     bool   // --json or --jq was given
	Database string // the database's path or address, once it has been opened
	MayWrite bool   // the command is not marked ReadOnly

	// Lookup finds the programs that the command starts. It uses the whole PATH until FilterPath is called.
	Lookup searchpath.Lookup

	// KeepLog stops this process from checkpointing SQLite's write-ahead log, which is left to
	// other processes. It affects only databases that are opened after it is set. A command sets it
	// if a host waits for the command to exit, because a checkpoint can outlast the host's timeout
	// (decision 3).
	KeepLog bool

	// Migration limits this process's migration of a file from an earlier release. Like KeepLog, it affects only
	// databases that are opened after it is set. Its zero value migrates any file.
	Migration migration.Policy

	// BeforeInboxWarning, if set, is called with each warning of an inbox before that is printed.
	BeforeInboxWarning func(line string)

	global      globalFlags
	clientLogin serverLogin            // from the client of tundish rpc, or zero
	text        *bufio.Writer          // writes to Out; flushed at the end of the run
	home        func() (string, error) // home.Folder, read only once
	jq          jqFlag
	helpErr     error // set if --help was given for a command that does not exist

	// noteIgnoredVariable prints its note on the first call: before the command opens the database, asks a question
	// or ends. Until then, tundish-net may take over and print it instead.
	noteIgnoredVariable func()

	server        Server   // nil unless the database is on a server
	configuration struct { // the cached result of Configuration
		read     bool
		settings config.Config
		database string
		err      error
	}
}

// globalFlags holds the values of the flags that every command has.
type globalFlags struct {
	database, config, now string
	human                 bool
}

// NewEnv returns the Env for one run of a program.
func NewEnv(p Program) *Env {
	out := &stdio.Output{File: p.Stdout, State: p.Output}
	return &Env{
		Program: p, Begun: time.Now(), Out: out, text: bufio.NewWriter(out), home: sync.OnceValues(home.Folder),
		noteIgnoredVariable: func() {},
	}
}
