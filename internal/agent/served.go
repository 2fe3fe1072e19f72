package agent

import (
	"bytes"
	"cmp"
	"os"
	"slices"

	"github.com/tundish-go/tundish/domain"
)

// Served returns for whom a hook that init has installed reads the mail of sessions in a
// folder; empty if none runs. It may be a hook of the user, or of the project. For a hook
// with --auto, it is the name of the host.
func (h Host) Served(p Place) (who string) {
	for _, p.Project = range []bool{true, false} {
		if h.Path(p) == "" {
			continue
		}
		_, found, err := h.read(p)
		if err != nil {
			continue // nor does the host understand it
		}
		for _, at := range found {
			if h.delivers(p, at) {
				return h.reader(at.words)
			}
		}
	}
	return ""
}

// runs reports whether nothing is known that keeps the host from running a hook.
func (h Host) runs(p Place, at hook) bool {
	if at.event != "" && (at.event == h.Sessions.Dialog || at.event == h.end) { // it reads no mail
		return false
	}
	return h.watch == nil || !slices.ContainsFunc(h.watch(p, h.Path(p), []hook{at}), func(f Finding) bool { return f.State == Bad })
}

// reader returns the role whose subscriptions a hook reads, or "".
func (h Host) reader(words []string) string {
	if auto(words) {
		return cmp.Or(Subscriber(words), h.Name)
	}
	return Subscriber(words)
}

// delivers reports whether a hook runs and pulls somebody's mail.
func (h Host) delivers(p Place, at hook) bool {
	return h.reader(at.words) != "" && !wakes(at.words) && !at.misread && unusable(at.program()) == "" && h.runs(p, at)
}

// Overridden reports whether the hook that runs with args is the user's, and a working hook
// of the project with another command for the same inbox takes its place (SES-6). args are
// without the program. It parses nothing unless the project has a hook that is spelled otherwise.
func (h Host) Overridden(p Place, args []string) bool {
	if h.file.project == "" {
		return false
	}
	user := p
	user.Project, p.Project, p.Folder = false, true, cmp.Or(p.Getenv(h.project), p.Folder)
	text, _ := os.ReadFile(h.Path(p)) // the host runs no hook from a file that cannot be read
	text, _ = narrow(text)
	if !bytes.Contains(text, []byte("--hook")) || bytes.Contains(text, []byte(domain.JSON(lineAt(p.Home, args))[1:])) {
		return false
	}
	_, projects, _ := h.read(p)
	_, users, _ := h.read(user)
	same := func(at hook) bool {
		if slices.Contains(args, "wake") { // a waiter serves each hook that reads the same mail
			return Subscriber(at.words) == Subscriber(args) && slices.Equal(globalFlags(at.words), globalFlags(args))
		}
		return slices.Equal(h.general(at.args()), h.general(args))
	}
	return slices.ContainsFunc(users, same) && !slices.ContainsFunc(projects, same) &&
		slices.ContainsFunc(projects, func(at hook) bool { return h.delivers(p, at) && slices.Equal(globalFlags(at.words), globalFlags(args)) })
}

// args returns the words after the program.
func (at hook) args() []string { return at.words[slices.IndexFunc(at.words, isProgram)+1:] }
