package settings

import (
	"bytes"
	"os"
	"slices"

	"github.com/tundish-go/tundish/cmd/internal/shell"
)

// OpenedInSandbox reports whether init --allow has made a folder writable in the sandbox of any
// host.
func OpenedInSandbox(p Place, folder string) bool {
	for _, s := range All() {
		for _, r := range s.receipts(p) {
			if r.Folder != "" && Within(folder, r.Folder) {
				return true
			}
		}
	}
	return false
}

// Shell is the shell of a host's agent.
type Shell struct {
	Host    Settings
	Sandbox bool   // the host says that it is in a sandbox
	Setting string // the setting that opens a folder in the sandbox; may be empty
}

// Shells returns the shells that a process with these variables runs in. There are several
// if one agent has started another.
func Shells(getenv func(string) string) (shells []Shell) {
	set := func(name string) bool { return name != "" && getenv(name) != "" }
	for _, s := range All() {
		if sandbox := slices.ContainsFunc(s.permissions.sandboxVariables, set); sandbox || slices.ContainsFunc(s.permissions.shellVariables, set) {
			shells = append(shells, Shell{s, sandbox, s.permissions.sandboxSetting})
		}
	}
	return shells
}

// AllowedInboxes returns the --db and --config flags of each inbox that the host's agents are
// permitted to use without asking. It returns nil if the user has never allowed their commands. It
// reads only the user's own files and not a project's, because an agent can choose its working
// folder.
func (s Settings) AllowedInboxes(p Place) (inboxes [][]string) {
	for _, r := range s.receipts(p) {
		inboxes = append(inboxes, r.Flags)
	}

	p.Project = false
	if inboxes == nil { // the rules may have come from another machine, without the receipt
		text := s.permissionsText(p)
		if !bytes.Contains(text, []byte(" nack")) || !bytes.Contains(text, []byte(" extend")) {
			return nil
		}
	}

	_, found, _ := s.read(s.hookFile, p)
	for _, installed := range found {
		in := Inbox{Flags: globalFlags(installed.words)}
		if inboxes != nil || s.hasAllRules(p, in) {
			inboxes = append(inboxes, in.Flags)
		}
	}
	return inboxes
}

// permissionsText returns the text of the file that gets the permissions, or nil if it cannot be read.
func (s Settings) permissionsText(p Place) []byte {
	text, _ := os.ReadFile(s.grantFile(p, grant{}))
	text, _ = decodeUTF16(text)
	return text
}

// hasAllRules reports whether the host's settings mention every command that an answer needs. It does not
// require ci, which the permissions that an earlier release has written may lack.
func (s Settings) hasAllRules(p Place, in Inbox) bool {
	text := s.permissionsText(p)
	return !slices.ContainsFunc(in.commandPrefixes(answerCommands()), func(command string) bool {
		return command != shell.Call(in.Flags, "ci") && !bytes.Contains(text, []byte(command))
	})
}
