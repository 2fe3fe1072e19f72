package cli

import (
	"bufio"
	"errors"
	"fmt"
	"strings"

	"github.com/tundish-go/tundish/cmd/internal/host"
	"github.com/tundish-go/tundish/domain"
)

// errDeclined says that a person answered no.
var errDeclined = errors.New("nothing was changed")

// Confirm asks the person at the terminal, and returns an error unless they answer yes. It returns
// nil without asking if yes is set or there is no terminal. Before a change that cannot be undone,
// the caller must therefore also check IsInteractive.
func (env *Env) Confirm(yes bool, format string, args ...any) error {
	if yes || !env.IsInteractive() {
		return nil
	}

	answer, err := env.Ask(fmt.Sprintf(format, args...) + " [y/N] ")
	if err == nil && answer != "y" && answer != "yes" {
		return errDeclined
	}
	return err
}

// Ask prints a prompt, and returns the next line of standard input in lower case, without the space
// around it. It returns [Declined] if the input has ended, as after Ctrl-D. With --human, it asks nothing and
// returns a usage error, because a flag that chooses the form of the output must not stand for an answer (VIEW-13.2).
func (env *Env) Ask(prompt string) (answer string, err error) {
	if env.global.human {
		question := prompt[:strings.LastIndex(prompt, "?")+1] // without the choices
		env.Note("unanswered: %s", question)
		return "", Usage("to be asked, leave it out", "nothing was changed, because --human asks no questions")
	}

	env.noteIgnoredVariable()
	_, _ = fmt.Fprint(env.Stderr, domain.Escape(prompt))
	line, err := bufio.NewReader(env.Stdin).ReadString('\n')
	if err != nil {
		_, _ = fmt.Fprintln(env.Stderr) // no Enter has ended the prompt's line
	}

	answer = strings.ToLower(strings.TrimSpace(line))
	if err != nil && answer == "" {
		return "", errDeclined
	}
	return answer, nil
}

// Declined returns the error with which a command ends when the person has cancelled it.
func Declined() error { return errDeclined }

// IsInAgent reports whether the command runs in the shell of an agent. That shell may be a sandbox, and
// may have a terminal at which nobody sits.
func (env *Env) IsInAgent() bool { return len(host.Enclosing(env.Getenv)) > 0 }
