package deliverexec

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/outbox"
	"github.com/tundish-go/tundish/internal/lib/redact"
	"github.com/tundish-go/tundish/internal/lib/shellsyntax"
	"github.com/tundish-go/tundish/internal/lib/win"
	"github.com/tundish-go/tundish/internal/lib/workdir"
)

// command is a program, and where it runs.
type command struct {
	words  []string       // the program and its arguments
	folder workdir.Folder // the working folder when the command was parsed (OUT-15.25)
}

// parseCommand splits and checks a command, without using a shell. Quoting works only on Windows,
// where the usual folders have spaces in their names.
func parseCommand(text string) (command, error) {
	words := win.SplitCommand(text, win.Is)
	switch {
	case len(words) == 0 || words[0] == "":
		return command{}, &domain.Error{
			Code: domain.Invalid, Text: fmt.Sprintf("%q names no program", text), Remedy: "write a program after exec:",
		}
	case strings.ContainsRune(text, 0):
		return command{}, &domain.Error{
			Code: domain.Invalid, Text: fmt.Sprintf("the command %q contains a NUL character", domain.Shorten(text)),
			Remedy: "leave it out",
		}
	case win.Is && len(words) > 1 && strings.ContainsAny(words[0][:1], "\"'"):
		return command{}, &domain.Error{
			Code: domain.Invalid, Text: "exec: splits the command at each space that is not between double quotes",
			Remedy: `quote the whole path, as in exec:"C:\Program Files\send.exe" --now`,
		}
	case len(words) > 1 && (strings.ContainsAny(words[0][:1], "\"'") || slices.ContainsFunc(words, leavesQuoteOpen)):
		return command{}, &domain.Error{
			Code: domain.Invalid, Text: "exec: splits the command at each space, even between quotation marks",
			Remedy: "write the command into a script, and give its path",
		}
	}

	// A program that gets "|" as an argument may exit with 0, although the prompt has gone nowhere (SURE-3.1).
	if problem := shellsyntax.Problem(words); problem != "" {
		return command{}, &domain.Error{
			Code: domain.Invalid, Text: redact.Text(problem),
			Remedy: "write the command into a script, and name that instead, as in exec:sh script.sh",
		}
	}
	return command{words, workdir.Current()}, nil
}

// leavesQuoteOpen reports whether a word begins with a quotation mark that it does not close.
func leavesQuoteOpen(word string) bool {
	beginsWithQuote := strings.HasPrefix(word, `"`) || strings.HasPrefix(word, "'")
	return beginsWithQuote && strings.Count(word, word[:1]) == 1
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
