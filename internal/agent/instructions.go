package agent

import (
	"bytes"
	_ "embed" // for the text
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/tundish-go/tundish/internal/agent/edit"
)

//go:embed instructions.md
var instructionsText string

// Instructions returns what a user tells agents about mail (SES-19). Hook output can't say it,
// because it does not come from the user. program begins the agent's commands.
func Instructions(person, program string) string {
	return strings.NewReplacer("PERSON", person, "PROGRAM", program).Replace(instructionsText)
}

// memory says where a host reads the user's own instructions.
type memory struct {
	// files returns the one that the host reads now, and then those that it may read instead.
	files func(Place) []string
	own   bool // the file is only for tundish
}

// ownMemory is a file of ours in a folder of instructions.
func ownMemory(variable, folder, name string) memory {
	return memory{own: true, files: func(p Place) []string { return []string{filepath.Join(p.folder(variable, folder), name)} }}
}

// codexMemory is AGENTS.md, unless an override with some text hides it.
func codexMemory(p Place) []string {
	files := []string{filepath.Join(codexHome(p), "AGENTS.md"), filepath.Join(codexHome(p), "AGENTS.override.md")}
	if f, _ := readFile(files[1]); len(bytes.TrimSpace(f.text)) > 0 {
		slices.Reverse(files)
	}
	return files
}

// geminiMemory is GEMINI.md, which Gemini CLI reads whatever other names its settings give.
func geminiMemory(p Place) []string {
	return []string{filepath.Join(p.folder("GEMINI_CLI_HOME", ""), ".gemini", "GEMINI.md")}
}

// opencodeMemory is AGENTS.md. Without that, opencode reads Claude Code's file, which a new
// AGENTS.md would hide.
func opencodeMemory(p Place) []string {
	files := []string{filepath.Join(p.folder("XDG_CONFIG_HOME", ".config"), "opencode", "AGENTS.md"), filepath.Join(p.Home, ".claude", "CLAUDE.md")}
	_, own := os.Stat(files[0])
	_, borrowed := os.Stat(files[1])
	if own != nil && borrowed == nil && p.Getenv("OPENCODE_DISABLE_CLAUDE_CODE")+p.Getenv("OPENCODE_DISABLE_CLAUDE_CODE_PROMPT") == "" {
		slices.Reverse(files)
	}
	return files
}

// CanInstruct reports whether the host has a file for the user's instructions. A project's
// files are shared with others, and a sandbox can write them.
func (h Host) CanInstruct(p Place) bool { return h.memory.files != nil && !p.Project }

// instructed is a file of instructions, with our block in it.
type instructed struct {
	file
	edit.Block
}

// instructions reads the host's files of instructions, the one that counts first.
func (h Host) instructions(p Place) (all []instructed, err error) {
	if !h.CanInstruct(p) {
		return nil, nil
	}
	for _, path := range h.memory.files(p) {
		f, err := readFile(path)
		if err != nil {
			return nil, err
		}
		block, err := edit.FindBlock(f.text)
		if err != nil {
			return nil, broken(path, err)
		}
		if heading, _, _ := strings.Cut(instructionsText, "\n"); h.memory.own && !block.Found && bytes.Contains(f.text, []byte(heading)) {
			block = edit.WholeBlock(f.text)
		}
		all = append(all, instructed{f, block})
	}
	return all, nil
}

// Instructed reports whether a file of the host has the instructions.
func (h Host) Instructed(p Place) bool {
	all, _ := h.instructions(p)
	return slices.ContainsFunc(all, func(in instructed) bool { return in.Found })
}

// OutdatedInstructions returns the file whose instructions Instruct would replace with text, or ""
// if there is none.
func (h Host) OutdatedInstructions(p Place, text string) (path string) {
	all, _ := h.instructions(p) // doctor reports a broken file
	if len(all) == 0 || !all[0].Found || all[0].Edited || all[0].Body == text {
		return ""
	}
	return all[0].path
}

// Instruct plans how to put text into the user's instructions. Text that the user has edited
// stays. It returns no change if there is nothing to do.
func (h Host) Instruct(p Place, text string) (changes []*Change, note string, err error) {
	all, err := h.instructions(p)
	if err != nil {
		return nil, "", err
	}
	if all == nil {
		return nil, "--instructions changes nothing here; to add the text by hand, see tundish init codex --instructions --print", nil
	}
	in := all[0]
	if in.Edited {
		return nil, "your edits of the instructions in " + in.path + " stay", nil
	}
	note = "agents may act on mail as " + in.path + " says; you can edit that"
	if in.Body == text {
		return nil, note, nil
	}
	return []*Change{{Path: in.path, file: in.file, after: in.Set(in.text, text), mode: h.mode(p, in.file)}}, note, nil
}

// Uninstruct plans how to take the instructions out again. Edited ones are kept in a copy.
func (h Host) Uninstruct(p Place) (changes []*Change, err error) {
	all, err := h.instructions(p)
	for i, in := range all {
		if !in.Found || i > 0 && in.target == all[0].target {
			continue
		}
		c := &Change{Path: in.path, Undoes: true, file: in.file, after: in.Remove(in.text), mode: in.mode}
		if c.Removes = c.after == nil; in.Edited {
			if c.Edited, err = in.backupPath(); err != nil {
				return nil, err
			}
		}
		changes = append(changes, c)
	}
	return changes, err
}

// SameFile reports whether two changes are of one file. Users link the instructions of their hosts.
func (c *Change) SameFile(other *Change) bool { return c.file.target == other.file.target }

// CheckInstructions reports the state of the instructions, or nothing if there are none. text is
// what Instruct would write, and again the command for that.
func (h Host) CheckInstructions(p Place, text, again string) []Finding {
	all, err := h.instructions(p)
	at := slices.IndexFunc(all, func(in instructed) bool { return in.Found })
	switch {
	case err != nil:
		return []Finding{{Note, err.Error(), ""}}
	case at < 0:
		return nil
	case at > 0:
		return []Finding{{Note, h.Title + " reads " + all[0].path + ", and not the instructions in " + all[at].path, "run " + again}}
	case all[0].Edited:
		return []Finding{good("your edited instructions in " + all[0].path + " say what mail may ask")}
	case all[0].Body != text:
		return []Finding{{Note, "the instructions in " + all[0].path + " are outdated: they are from another version, user or inbox", "run " + again}}
	}
	return []Finding{good("the instructions in " + all[0].path + " say what mail may ask")}
}
