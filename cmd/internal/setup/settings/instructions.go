package settings

import (
	"bytes"
	_ "embed" // for the text
	"path/filepath"
	"slices"
	"strings"

	"github.com/tundish-go/tundish/cmd/internal/setup/edit"
)

//go:embed instructions.md
var instructionsText string

// Instructions returns the text in which a user tells agents how to treat mail (SES-19). A hook's
// output cannot say this, because it does not come from the user. person is the user's name in
// mail, and program is how agents must call tundish, including flags such as --db.
func Instructions(person, program string) string {
	return strings.NewReplacer("PERSON", person, "PROGRAM", program).Replace(instructionsText)
}

// instructionFiles says where a host reads the user's own instructions.
type instructionFiles struct {
	// paths returns the file that the host reads now, and then those that it may read instead.
	paths func(Place) []string
	own   bool // the file is only for tundish

	// limits returns a note if some versions of the host do not read the file at path. It may be nil.
	limits func(p Place, path string) []Finding
}

func (f instructionFiles) limitsOf(p Place, path string) []Finding {
	if f.limits == nil {
		return nil
	}
	return f.limits(p, path)
}

// ownInstructionFile describes a file that is only for tundish, in a host's folder of instructions.
func ownInstructionFile(variable, folder, name string) instructionFiles {
	paths := func(p Place) []string { return []string{filepath.Join(p.folder(variable, folder), name)} }
	return instructionFiles{own: true, paths: paths}
}

// CanInstruct reports whether init can add instructions for the host in a place. It never does in a
// project, whose files are shared with others and writable by a sandbox.
func (s Settings) CanInstruct(p Place) bool { return s.instructions.paths != nil && !p.Project }

// instructionsFile is a file of instructions, with the block of tundish if it has one.
type instructionsFile struct {
	file
	edit.Block
}

// readInstructions reads the host's files of instructions. The one that the host reads now comes first.
func (s Settings) readInstructions(p Place) (all []instructionsFile, err error) {
	if !s.CanInstruct(p) {
		return nil, nil
	}

	for _, path := range s.instructions.paths(p) {
		f, err := readFile(path)
		if err != nil {
			return nil, err
		}
		block, err := edit.FindBlock(f.text)
		if err != nil {
			return nil, unusableFileError(path, err)
		}

		heading, _, _ := strings.Cut(instructionsText, "\n")
		markersDeleted := !block.Found && bytes.Contains(f.text, []byte(heading))
		if s.instructions.own && markersDeleted {
			block = edit.WholeBlock(f.text)
		}
		all = append(all, instructionsFile{f, block})
	}
	return all, nil
}

// HasInstructions reports whether a file of the host has the instructions.
func (s Settings) HasInstructions(p Place) bool {
	all, _ := s.readInstructions(p)
	return slices.ContainsFunc(all, func(in instructionsFile) bool { return in.Found })
}

// OutdatedInstructions returns the file whose instructions PlanInstructions would replace with text, or ""
// if there is none.
func (s Settings) OutdatedInstructions(p Place, text string) (path string) {
	all, _ := s.readInstructions(p) // doctor reports a broken file
	if len(all) == 0 {
		return ""
	}
	if current := all[0]; current.Found && !current.Edited && current.Body != text {
		return current.path
	}
	return ""
}

// PlanInstructions plans how to put text into the user's instructions, and returns a note for the user. It
// plans no change if the text is already there, or if the user has edited it.
func (s Settings) PlanInstructions(p Place, text string) (changes []*Change, note string, err error) {
	all, err := s.readInstructions(p)
	if err != nil {
		return nil, "", err
	}
	if all == nil {
		return nil, "--instructions changes nothing here; to add the text by hand, see " + instructionsPreview(), nil
	}
	in := all[0]
	if in.Edited {
		return nil, "your edits of the instructions in " + in.path + " stay", nil
	}
	note = "agents may act on mail as " + in.path + " says; you can edit that"
	for _, limit := range s.instructions.limitsOf(p, in.path) {
		note += "; " + limit.What + "; " + limit.Remedy
	}
	if in.Body == text {
		return nil, note, nil
	}
	return []*Change{{Path: in.path, file: in.file, after: in.Set(in.text, text), mode: fileMode(p, in.file, false)}}, note, nil
}

// PlanInstructionsRemoval plans how to take the instructions out again. If the user has edited them, it
// keeps a copy.
func (s Settings) PlanInstructionsRemoval(p Place) (changes []*Change, err error) {
	all, err := s.readInstructions(p)
	for i, in := range all {
		if !in.Found || i > 0 && in.isSame(all[0].file) {
			continue
		}
		c := &Change{Path: in.path, Undoes: true, file: in.file, mode: in.mode}
		c.setText(in.Remove(in.text))
		if in.Edited {
			if c.EditedCopy, err = in.editedCopyPath(); err != nil {
				return nil, err
			}
		}
		changes = append(changes, c)
	}
	return changes, err
}

// ReadsInstructionsIn reports whether the file of a change is the one from which the host reads its
// instructions now.
func (s Settings) ReadsInstructionsIn(p Place, c *Change) bool {
	if !s.CanInstruct(p) {
		return false
	}
	current, err := readFile(s.instructions.paths(p)[0])
	return err == nil && current.isSame(c.file)
}

// CheckInstructions reports the state of the instructions, or nothing if there are none. text is what init
// would write now, and again is the command that writes it.
func (s Settings) CheckInstructions(p Place, text, again string) []Finding {
	all, err := s.readInstructions(p)
	if err != nil {
		return []Finding{{Note, err.Error(), ""}}
	}

	at := slices.IndexFunc(all, func(in instructionsFile) bool { return in.Found })
	switch {
	case at < 0:
		return nil
	case at > 0:
		return []Finding{{Note, s.Title + " reads " + all[0].path + ", and not the instructions in " + all[at].path, "run " + again}}
	case all[0].Edited:
		return append(s.instructions.limitsOf(p, all[0].path), good("your edited instructions in "+all[0].path+" say what mail may ask"))
	case all[0].Body != text:
		return []Finding{{Note, "the instructions in " + all[0].path + " are outdated: they are from another version, user or inbox", "run " + again}}
	}
	return append(s.instructions.limitsOf(p, all[0].path), good("the instructions in "+all[0].path+" say what mail may ask"))
}

// instructionsPreview returns a command that prints the instructions as a block for a file with other text.
func instructionsPreview() string {
	all := All()
	i := slices.IndexFunc(all, func(s Settings) bool { return s.instructions.paths != nil && !s.instructions.own })
	return all[i].InitLine(Place{}, "", nil, "--instructions", "--print")
}
