package cli

import (
	"bufio"
	"errors"
	"fmt"
	"strings"

	"github.com/tundish-go/tundish/domain"
)

// errDeclined says that a person answered no.
var errDeclined = errors.New("nothing was changed")

// Confirm asks the person at the terminal, and returns an error unless they answer yes. It returns
// nil without asking if yes is set or there is no terminal, so on its own it suits only changes
// that can be undone.
func (env *Env) Confirm(yes bool, format string, args ...any) error {
	if yes || !env.CanAsk() {
		return nil
	}
	_, _ = fmt.Fprint(env.Stderr, domain.Escape(fmt.Sprintf(format, args...))+" [y/N] ")
	answer, _ := bufio.NewReader(env.Stdin).ReadString('\n') // an error counts as no
	switch strings.ToLower(strings.TrimSpace(answer)) {
	case "y", "yes":
		return nil
	}
	return errDeclined
}

// CanAsk reports whether a person is at the terminal.
func (env *Env) CanAsk() bool { return IsTerminal(env.Stdin) && IsTerminal(env.Stderr) }
