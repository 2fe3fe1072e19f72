package settings

import (
	"bytes"
	"cmp"
	"os"
	"slices"

	"github.com/tundish-go/tundish/cmd/internal/shell"
	"github.com/tundish-go/tundish/domain"
)

// ServedSubscriber returns the subscriber for which a hook of init pulls in the place's folder, or "" if no
// such hook runs. The project's hook comes before the user's. For a hook with --auto, it returns the host's
// name.
func (s Settings) ServedSubscriber(p Place) (who string) {
	for _, p.Project = range []bool{true, false} {
		if s.Path(p) == "" {
			continue
		}
		_, found, err := s.read(s.hookFile, p)
		if err != nil {
			continue // the host cannot read such a file either
		}
		for _, installed := range found {
			if s.delivers(p, installed) {
				return s.subscriberOf(installed.words)
			}
		}
	}
	return ""
}

// hostRuns reports whether a hook is at an event that delivers mail, and no known setting keeps the host
// from running it.
func (s Settings) hostRuns(p Place, installed hook) bool {
	if installed.event != "" && (installed.event == s.Sessions.DialogEvent || installed.event == s.Sessions.EndEvent) { // it reads no mail
		return false
	}
	return s.checkHooksEnabled == nil || !slices.ContainsFunc(s.checkHooksEnabled(p, s.Path(p), []hook{installed}), func(f Finding) bool { return f.State == Bad })
}

// subscriberOf returns the role whose subscriptions a hook reads, or "".
func (s Settings) subscriberOf(words []string) string {
	if namesSessions(words) {
		return cmp.Or(Subscriber(words), s.Name)
	}
	return Subscriber(words)
}

// delivers reports whether a hook runs and pulls somebody's mail.
func (s Settings) delivers(p Place, installed hook) bool {
	pulls := s.subscriberOf(installed.words) != "" && !installed.wakes()
	if !pulls || installed.misread {
		return false
	}
	return whyUnusable(installed.program()) == "" && s.hostRuns(p, installed)
}

// Overridden reports whether the running hook comes from the user's settings and must leave the
// mail to a hook of the project (SES-6). That is the case if the project has a working hook for the
// same inbox with a different command. args are the running hook's arguments, without the program.
// Hooks call Overridden on every run, so it parses no file unless a quick text search finds a hook
// with other arguments in the project.
func (s Settings) Overridden(p Place, args []string) bool {
	if s.hookFile.project == "" {
		return false
	}
	user := p
	user.Project, p.Project, p.Folder = false, true, cmp.Or(p.Getenv(s.ProjectVariable), p.Folder)
	text, _ := os.ReadFile(s.Path(p)) // the host runs no hook from a file that cannot be read
	text, _ = decodeUTF16(text)
	if !bytes.Contains(text, []byte("--hook")) {
		return false
	}
	// In JSON, a line with the same arguments ends like this, up to its closing quote.
	ownLineEnd := domain.JSON(shell.JoinWithHome(p.Home, args))[1:]
	if bytes.Contains(text, []byte(ownLineEnd)) {
		return false
	}

	_, projects, _ := s.read(s.hookFile, p)
	_, users, _ := s.read(s.hookFile, user)
	same := func(installed hook) bool {
		if slices.Contains(args, "wake") { // a waiter serves each hook that reads the same mail
			return Subscriber(installed.words) == Subscriber(args) && slices.Equal(globalFlags(installed.words), globalFlags(args))
		}
		return slices.Equal(withoutEvent(installed.args()), withoutEvent(args))
	}
	onlyTheUsers := slices.ContainsFunc(users, same) && !slices.ContainsFunc(projects, same)
	if !onlyTheUsers {
		return false
	}
	return slices.ContainsFunc(projects, func(installed hook) bool {
		return s.delivers(p, installed) && slices.Equal(globalFlags(installed.words), globalFlags(args))
	})
}
