// Package cli has what the commands share: flags, streams, tables, exit codes, and the
// way to the database. The commands are in the packages below it, one per file. The
// package gets everything that it uses as an argument, so that tests can run it as a
// process does. It imports no adapter.
package cli

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"runtime/debug"
	"strings"
	"syscall"

	"github.com/spf13/cobra"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/outbox"
	"github.com/tundish-go/tundish/internal/lib/home"
	"github.com/tundish-go/tundish/internal/lib/stdio"
	"github.com/tundish-go/tundish/internal/lib/trouble"
	"github.com/tundish-go/tundish/internal/lib/win"
	"github.com/tundish-go/tundish/internal/netprogram"
	"github.com/tundish-go/tundish/internal/service"
	"github.com/tundish-go/tundish/ports"
	"github.com/tundish-go/tundish/ports/storage"
)

// Store is what the commands need from a database.
type Store = service.Store

// Server is a Store that is on a server and not in a file of this machine.
type Server interface {
	Store
	storage.Operated
}

// Program has everything that a run of tundish needs from outside.
type Program struct {
	Version string
	Driver  Driver
	Clock   ports.Clock
	// Expressions and Payloads are called by the commands that open a database.
	Expressions func() ports.Expressions
	Payloads    func() ports.Payloads
	// Net has the parts that only tundish-net links. If it is nil, BecomeNet replaces this
	// program with tundish-net. It returns if that fails, or with an exit code on systems
	// where a process cannot be replaced.
	Net       *netprogram.Parts
	BecomeNet func(version string, args []string) (code int, err error)

	Commands []Group // in the order of the help

	Args   []string // without the program's own name
	Getenv func(name string) string
	Stdin  *os.File
	Stdout *os.File
	Stderr *os.File
	// Output is the state of standard output at the start of the process.
	Output stdio.State
}

// Group is a title of the help with its commands. Commands without a title are not in the
// help.
type Group struct {
	Title    string
	Commands []Command
}

// Command builds a command when it is needed.
type Command struct {
	Name string
	New  func(*Env) *cobra.Command
	Net  bool      // only tundish-net can run it
	Sub  []Command // subcommands; the command then does nothing itself
	// Plain commands open neither configuration nor database, unless --as is given.
	Plain bool
}

// Driver is the SQLite driver of this build.
type Driver struct {
	Name string
	// SQLite returns the version of the SQLite library.
	SQLite func() string
	// Open opens the database at path. It creates nothing before the first change.
	// expressions are for the upgrade of an old database. warn gets a line for the
	// user, without a newline, during any later call of the store. If ctx has a
	// deadline, the process leaves the write-ahead log to other processes.
	Open func(ctx context.Context, path string, expressions ports.Expressions, warn func(line string), containerOnly bool) (Store, error)
	// Server returns a store at the address of a server. Only tundish-net has it.
	// It calls password, which may be nil, for each connection.
	Server func(address string, password func() string) (Server, error)
}

// Run runs one command and returns the exit code of the process (CMD-4).
func (p Program) Run() (code int) {
	// A closed pipe must be an error of the write, so that a pull rolls back
	// (PULL-12), and not the silent end of the process.
	signal.Ignore(syscall.SIGPIPE)
	cobra.EnableCommandSorting = false // Commands has the order of the help
	home.CorrectWorkingFolder()
	env := NewEnv(p)
	env.refuseLinks()
	if isHookCall(p.Args) {
		defer env.limitHookExitCode(&code)
	}
	err := env.execute()
	if flushErr := env.Flush(); err == nil {
		err = flushErr
	}
	env.reportError(err)
	return exitCode(err)
}

func (env *Env) execute() error {
	root := env.Root()
	root.SetArgs(protectHyphenOperands(env.Args, root))
	err := root.ExecuteContext(context.WithValue(context.Background(), trouble.NoteKey{}, env.Note))
	switch {
	case errors.Is(err, errVersion):
		return env.printVersion()
	case err == nil:
		return env.helpErr
	}
	return err
}

// exitCode is the one table from errors to exit codes (CMD-4).
func exitCode(err error) int {
	if err == nil {
		return 0
	}
	if ended, ok := errors.AsType[exitedError](err); ok {
		return int(ended)
	}
	if errors.Is(err, outbox.ErrCapped) {
		return 4
	}
	switch domain.CodeOf(err) {
	case domain.Invalid, domain.NotFound:
		return 2
	case domain.Claimed:
		return 3
	}
	return 1
}

// exitedError is the exit code of a program that ran in place of this one and has printed
// its own errors.
type exitedError int

func (e exitedError) Error() string { return fmt.Sprintf("the program exited with %d", int(e)) }

// Exit returns an error that ends the process with a code and prints nothing.
func Exit(code int) error { return Silent(exitedError(code)) }

// silentError is an error that the user knows already.
type silentError struct{ error }

func (e silentError) Unwrap() error { return e.error }

// Silent returns an error that is not printed but keeps its exit code. The user knows it
// already.
func Silent(err error) error { return silentError{err} }

// reportError prints an error. A command that only reads prints nothing if its reader has
// gone, such as head.
func (env *Env) reportError(err error) {
	if err == nil || errors.As(err, &silentError{}) || !env.Changes && win.Errno(err) == syscall.EPIPE {
		return
	}
	env.Note("%v", env.Sandboxed(err))
}

// printVersion prints the version without loading SQLite.
func (env *Env) printVersion() error {
	env.Print("tundish %s (%s)\n", env.Version, env.Driver.Name)
	return nil
}

// isHookCall reports whether a hook made the call. It only looks for --hook, because the
// other words may be wrong.
func isHookCall(args []string) bool {
	for _, word := range args {
		if word == "--hook" || strings.HasPrefix(word, "--hook=") {
			return true
		}
	}
	return false
}

// limitHookExitCode limits the exit code of a hook to 0 and 1, also after a panic. Hosts understand
// 2 as an order to refuse the user's prompt, or to replace the result of a tool (HOOK-2).
// It must be deferred.
func (env *Env) limitHookExitCode(code *int) {
	if fault := recover(); fault != nil {
		env.Note("an error in tundish: %v", fault)
		fmt.Fprintf(env.Stderr, "%s", debug.Stack())
		*code = 1
	}
	*code = min(*code, 1)
}
