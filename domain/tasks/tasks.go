// Package tasks implements the rules for tundish work --file. [Parse] finds the tasks in a file, [Compare] determines
// which jobs must be added to or removed from its queue, and [Owner] ties a queue to one file and one project.
//
// This package is not covered by the guides and may change in any release.
package tasks

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"strconv"
	"strings"
)

// Mark indicates whether a task in a file is still to be done.
type Mark uint8

// The values of Mark.
const (
	Open    Mark = iota // an empty checkbox, or a line of a plain file
	Ticked              // [x]
	Unknown             // another mark, such as [-]
)

// Task is a checkbox that is not nested under another checkbox, a heading with the checkboxes below it, or a line of a
// plain file.
type Task struct {
	Mark    Mark
	Title   string // its first line, without the checkbox
	Details string // the lines that belong to it
	Section string // the headings and plain bullets above it
	Number  string // the number that begins a checklist title, as in "2. Checkpoint"; Key omits it
	Key     Key
}

// List is the parsed content of a file.
type List struct {
	Tasks       []Task
	IsChecklist bool
	// IsBySections indicates that each task is a heading. HasTaskHeadings indicates that the headings were not treated
	// as tasks but probably should be.
	IsBySections, HasTaskHeadings bool
	// StrayBoxes holds the line numbers of the empty checkboxes that will not be run, excluding examples in comments
	// and fenced code blocks.
	StrayBoxes []int
	// SkippedHeadings is set only if the tasks are headings. It holds the headings that neither are tasks nor contain
	// any, starting with those that were most likely meant as tasks.
	SkippedHeadings []string
	// LooksStructured indicates that the lines of a plain file seem to be parts of one document.
	LooksStructured bool
}

// Count returns how many tasks have the given mark.
func (l List) Count(mark Mark) (count int) {
	for _, task := range l.Tasks {
		if task.Mark == mark {
			count++
		}
	}
	return count
}

// JobText returns the text that the program receives for a task. path is the file's path relative to the program's
// directory (TASK-1.3).
func (l List) JobText(task Task, path string) string {
	if !l.IsChecklist {
		return task.Title
	}
	origin := "This task is from the checklist in " + path
	if task.Section != "" {
		origin += ", under: " + task.Section
	}
	return strings.TrimSpace(task.Title+"\n"+task.Details) + "\n\n" + origin + "\n" +
		"That file may have instructions that apply to it. Do only this task, and leave the file's other tasks alone."
}

// NumberOfJob returns the Number of the task whose job has the given payload. Only jobs from a checklist have a number,
// and they are recognized by having more than one line.
func NumberOfJob(payload []byte) string {
	var text string
	mayHaveNumber := len(payload) > 1 && isDigit(payload[1])
	if !mayHaveNumber || json.Unmarshal(payload, &text) != nil {
		return ""
	}
	title, _, isOfChecklist := strings.Cut(text, "\n")
	if !isOfChecklist {
		return ""
	}
	return numberOf(title)
}

// Key identifies the task that a job came from. It is stored as the item's key, so that it stays with the job in
// exports.
type Key struct {
	Title, Section, Details string // digests that ignore white space; empty if the text is empty
	Occurrence              int    // how many earlier tasks of the file had the same title
	IsSection               bool   // the task is a heading
}

const (
	taskKind    = "task"
	sectionKind = "section"
	digestBytes = 8
)

func (k Key) String() string {
	kind := taskKind
	if k.IsSection {
		kind = sectionKind
	}
	return fmt.Sprintf("%s/%s/%s/%s/%d", kind, k.Title, k.Section, k.Details, k.Occurrence)
}

// KeyOf decodes an item's key, which may be nil. isTask is false unless the item came from a file.
func KeyOf(itemKey *string) (_ Key, isTask bool) {
	if itemKey == nil {
		return Key{}, false
	}
	kind, rest, _ := strings.Cut(*itemKey, "/")
	if kind != taskKind && kind != sectionKind {
		return Key{}, false
	}

	parts := strings.Split(rest, "/")
	if len(parts) != 4 || len(parts[0]) != hex.EncodedLen(digestBytes) {
		return Key{}, false
	}
	occurrence, err := strconv.Atoi(parts[3])
	return Key{Title: parts[0], Section: parts[1], Details: parts[2], Occurrence: occurrence, IsSection: kind == sectionKind}, err == nil
}

func digestOfWords(text string) string { return digest(strings.Join(strings.Fields(text), " ")) }

func digest(text string) string {
	if text == "" {
		return ""
	}
	sum := sha256.Sum256([]byte(text))
	return hex.EncodeToString(sum[:digestBytes])
}
