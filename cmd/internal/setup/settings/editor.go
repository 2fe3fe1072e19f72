package settings

import (
	"io/fs"
	"os/exec"
	"slices"
	"strings"

	"github.com/tundish-go/tundish/cmd/internal/setup/edit"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/lib/win"
)

// managedFile is a file of a host into which init writes.
type managedFile struct {
	location
	editor editor

	private     bool   // the host refuses the file if others may read it
	readsUTF16  bool   // the host also reads the file in UTF-16
	isHostsCopy bool   // the host copies tundish's entry here from another file, so init only ever removes it
	reorderNote string // what the user must do after other hooks have moved up in the file; may be empty
}

// editor finds and changes the entries of tundish in the text of a file.
type editor interface {
	// find lists the hooks of tundish.
	find(text []byte) ([]hook, error)
	// set returns the text with the hooks that the options ask for.
	set(text []byte, options Options) ([]byte, error)
	// unset returns the text without the hooks of tundish, or nil if nothing else was in the file. base is
	// the text before init first changed it, or nil if that is unknown.
	unset(text, base []byte) ([]byte, error)
	// loses reports whether changing the text from before to after would discard edits that
	// somebody has made by hand in tundish's entries.
	loses(before, after []byte) bool
}

// hook is one hook of tundish, as an editor has found it in a file.
type hook struct {
	event   string
	words   []string // the command without its guard (see pullGuard); nil if the entry is only a setting
	line    int
	timeout string // as the file has it; empty if it has none

	entryIndex int // the index in the event's array, or in gaff's list of handlers

	// These are set only for hooks in JSON.

	command      string      // the whole command line
	unguarded    bool        // the line lacks the guard; see pullGuard
	misread      bool        // the host's shell cannot run the line
	array        *edit.Value // the event's array
	handlers     *edit.Value // the array of the hook's group; nil if the host has no groups
	handlerIndex int         // the index in handlers
	handler      *edit.Value // the hook's own object
	commandValue *edit.Value // the member of handler that has the command
}

// editorAt returns the file's editor for a place. An editor of JSON hooks is told the place's home
// folder, so that it can write paths below it with $HOME.
func (m managedFile) editorAt(p Place) editor {
	if e, ok := m.editor.(jsonHooks); ok {
		e.home = strings.TrimRight(p.Home, "/")
		return e
	}
	return m.editor
}

// read reads one of the host's files, and lists the hooks of tundish in it.
func (s Settings) read(m managedFile, p Place) (f file, found []hook, err error) {
	path := m.path(p)
	if path == "" {
		return f, nil, &domain.Error{
			Code: domain.Invalid, Text: s.Title + " keeps its hooks in the user's folder only", Remedy: "leave --project out",
		}
	}
	if f, err = readFile(path); err != nil {
		return f, nil, err
	}
	if f.utf16 && !m.readsUTF16 {
		return f, nil, unusableFileError(path, &edit.PositionError{Line: 1, Text: "it is saved as UTF-16, not as UTF-8"})
	}
	if found, err = m.editorAt(p).find(f.text); err != nil {
		err = unusableFileError(path, err)
	}
	return f, found, err
}

// hasEntries reports whether a file can be read, and has something from tundish.
func (s Settings) hasEntries(m managedFile, p Place) bool {
	_, found, err := s.read(m, p)
	return err == nil && len(found) > 0
}

// fileMode returns the permissions that a host's file gets. An existing file keeps its own, unless it must
// be private.
func fileMode(p Place, f file, private bool) fs.FileMode {
	switch {
	case f.exists && (!private || win.Is):
		return f.mode
	case p.Project:
		return 0o644 // to be shared with the project
	}
	return 0o600
}

// wakes reports whether the hook waits for mail to wake a session, rather than pulls it.
func (installed hook) wakes() bool { return isWakeCommand(installed.words) }

// pullHooks returns the hooks that pull, or all hooks if none does.
func pullHooks(found []hook) []hook {
	if pulls := slices.DeleteFunc(slices.Clone(found), func(installed hook) bool { return isWakeCommand(installed.words) }); len(pulls) > 0 {
		return pulls
	}
	return found
}

// args returns the words after the program.
func (installed hook) args() []string {
	return installed.words[slices.IndexFunc(installed.words, isProgram)+1:]
}

// program returns the path of the program that the hook would run now. That is normally the program
// in its command. If that one cannot be run and the command includes pathFallback, it is the
// tundish on the PATH.
func (installed hook) program() string {
	binary := binaryOf(installed.words)
	if strings.Contains(installed.command, pathFallback) && whyUnusable(binary) != "" {
		if found, err := exec.LookPath("tundish"); err == nil {
			return found
		}
	}
	return binary
}
