package settings

import (
	"bytes"

	"github.com/tundish-go/tundish/cmd/internal/setup/edit"
)

// companion is a file that newer versions of a host need beside the file of hooks. init writes it for every version,
// so that mail still arrives after the user has upgraded the host (SETUP-1.9).
type companion struct {
	managedFile
	since string // the first version that needs it
}

// fixedScript is the editor of a JavaScript file that has no command, and is the same for all users.
type fixedScript struct{ text string }

// fixedScriptMark begins each fixedScript.
const fixedScriptMark = `// Written by "tundish init`

func (fixedScript) find(text []byte) ([]hook, error) {
	if !bytes.Contains(text, []byte(fixedScriptMark)) {
		return nil, nil
	}
	return []hook{{line: 1}}, nil
}

func (s fixedScript) set(text []byte, _ Options) ([]byte, error) {
	if len(text) > 0 && !bytes.Contains(text, []byte(fixedScriptMark)) {
		return nil, &edit.PositionError{Line: 1, Text: "there is a plugin that tundish did not write"}
	}
	return []byte(s.text), nil
}

func (fixedScript) unset([]byte, []byte) ([]byte, error) { return nil, nil }

func (s fixedScript) loses(before, _ []byte) bool { return len(before) > 0 && string(before) != s.text }

// planCompanion appends the change that installs the host's companion, if it has one.
func (s Settings) planCompanion(p Place, options Options, changes []*Change) ([]*Change, error) {
	if s.companion == nil {
		return changes, nil
	}
	c, err := s.planFile(s.companion.managedFile, p, options)
	if err != nil {
		return nil, err
	}
	c.IsCompanion = true
	return append(changes, c), nil
}

// planCompanionRemoval appends the change that removes the host's companion, if that is installed.
func (s Settings) planCompanionRemoval(p Place, changes []*Change) ([]*Change, error) {
	if s.companion == nil || !s.hasEntries(s.companion.managedFile, p) {
		return changes, nil
	}
	c, err := s.planFileRemoval(s.companion.managedFile, p, nil)
	if err != nil {
		return nil, err
	}
	return append(changes, c), nil
}

// checkCompanion notes a missing companion for [Settings.CheckVersion], which knows whether the host needs it.
func (r *Report) checkCompanion(s Settings, p Place, repair string) {
	if s.companion != nil && !s.hasEntries(s.companion.managedFile, p) {
		r.missingCompanion = []Finding{bad("this version of "+s.Title+" gets no mail without "+s.companion.path(p), repair)}
	}
}
