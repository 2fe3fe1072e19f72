package deliverexec

import (
	"context"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/outbox"
	"github.com/tundish-go/tundish/internal/lib/shellsyntax"
	"github.com/tundish-go/tundish/internal/lib/workdir"
)

// command is a program, and where it runs.
type command struct {
	words  []string       // the program and its arguments
	folder workdir.Folder // the working folder when the command was parsed (OUT-15.25)
}

// parseCommand splits and checks a command, without using a shell.
func parseCommand(text string) (command, error) {
	words, err := shellsyntax.Split(text)
	if err != nil {
		return command{}, err
	}
	return command{words, workdir.Current()}, nil
}

// name returns the name of the program for errors, without its arguments.
func (c command) name() string { return domain.Shorten(domain.Escape(filepath.Base(c.words[0]))) }

// These environment variables are passed to the programs. The package comment explains them.
const (
	varWorkspace = "TUNDISH_WORKSPACE"
	varSession   = "TUNDISH_SESSION"
	varEntry     = "TUNDISH_ENTRY"
	varAttempt   = "TUNDISH_ATTEMPT"
	varUser      = "TUNDISH_USER"
	varDeadline  = "TUNDISH_DEADLINE_MS"
)

// attemptEnv returns the worker's environment plus the variables that identify an attempt. It drops
// all of the variables above that the worker itself has inherited.
func attemptEnv(workspace, session, entry string, attempt uint64) []string {
	var env []string
	for _, setting := range os.Environ() {
		switch name, _, _ := strings.Cut(setting, "="); name {
		case varWorkspace, varSession, varEntry, varAttempt, varUser, varDeadline:
		default:
			env = append(env, setting)
		}
	}
	return append(env, varWorkspace+"="+workspace, varSession+"="+session, varEntry+"="+entry,
		varAttempt+"="+strconv.FormatUint(attempt, 10))
}

// entryEnv returns the environment for a deliverer or a verifier: attemptEnv, plus the entry's user
// and the time that is left until the deadline of ctx.
func entryEnv(ctx context.Context, entry outbox.Entry) []string {
	env := attemptEnv(entry.WorkspaceID, entry.SessionID, entry.ID, uint64(max(0, entry.AttemptNo)))
	if entry.UserID != "" {
		env = append(env, varUser+"="+entry.UserID)
	}
	if deadline, ok := ctx.Deadline(); ok {
		left := max(0, time.Until(deadline).Milliseconds())
		env = append(env, varDeadline+"="+strconv.FormatInt(left, 10))
	}
	return env
}
