package tasks

import (
	"fmt"
	"slices"
	"strings"
	"unicode"

	"github.com/tundish-go/tundish/domain"
)

// section is a heading with the lines up to the next one.
type section struct {
	task                  Task // without its details
	hasBox                bool
	depth                 int
	firstLine, headingEnd int // the numbers of the heading's lines
}

// ParseSections is like [Parse], but treats each heading that has checkboxes below it as a task (TASK-5.1).
func ParseSections(name string, content []byte) (List, error) {
	text, err := textOf(name, content)
	if err != nil {
		return List{}, err
	}
	lines := strings.Split(text, "\n")
	var r checklistReader
	for _, line := range lines {
		r.read(line)
	}

	list := List{IsChecklist: true, IsBySections: true, StrayBoxes: slices.Concat(r.boxesAboveSections, r.hiddenBoxes)}
	for i, s := range r.sections {
		end := len(lines)
		if i+1 < len(r.sections) {
			end = r.sections[i+1].firstLine - 1
		}
		if s.hasBox {
			s.task.Details = strings.TrimRight(strings.Join(lines[s.headingEnd:end], "\n"), " \t\n")
			list.Tasks = append(list.Tasks, s.task)
		}
	}
	if len(list.Tasks) == 0 {
		return list, &domain.Error{
			Code: domain.Invalid, Text: fmt.Sprintf("the file %q has no heading with a checkbox below it", name),
			Remedy: `write each task as "## Fix the login", with steps such as "- [ ] Add a test", or leave out --sections`,
		}
	}

	list.SkippedHeadings = skippedHeadings(r.sections)
	list.addKeys()
	return list, nil
}

// skippedHeadings returns those without a checkbox, even below their subheadings. The ones that name a task come first.
func skippedHeadings(sections []section) []string {
	var tasks, others []string
	for i, s := range sections {
		end := i + 1
		for end < len(sections) && sections[end].depth > s.depth {
			end++
		}

		switch hasBox := slices.ContainsFunc(sections[i:end], func(s section) bool { return s.hasBox }); {
		case hasBox:
		case namesATask(s.task.Title):
			tasks = append(tasks, s.task.Title)
		default:
			others = append(others, s.task.Title)
		}
	}
	return append(tasks, others...)
}

// beginSection reads a heading, which ends in the present line.
func (r *checklistReader) beginSection(heading label, firstLine int) {
	r.headings = above(r.headings, heading.depth)
	if !isBlank(heading.text) {
		task := Task{Mark: Ticked, Title: heading.text, Section: r.section()}
		r.sections = append(r.sections, section{task: task, depth: heading.depth, firstLine: firstLine, headingEnd: r.lineNumber})
	}
	r.headings = append(r.headings, heading)
}

// addToSection notes a checkbox in the present line. One empty box makes its section open.
func (r *checklistReader) addToSection(mark Mark) {
	if len(r.sections) == 0 {
		isCounted := slices.Contains(r.boxesAboveSections[max(0, len(r.boxesAboveSections)-1):], r.lineNumber)
		if mark == Open && !isCounted {
			r.boxesAboveSections = append(r.boxesAboveSections, r.lineNumber)
		}
		return
	}

	present := &r.sections[len(r.sections)-1]
	present.hasBox = true
	if mark == Open || present.task.Mark == Ticked {
		present.task.Mark = mark
	}
}

// namesATask reports whether a heading is like "Task 2: Add a cart", and not like "Tasks" or "Task list".
func namesATask(heading string) bool {
	words := strings.FieldsFunc(heading, func(r rune) bool { return !unicode.IsLetter(r) })
	return len(words) > 0 && words[0] == "Task" && (len(words) != 2 || !strings.EqualFold(words[1], "list"))
}

// withoutTicks empties the checkboxes of a section. So the steps that an agent has ticked are not an edit, which would
// send an interrupted job to the end of the queue.
func withoutTicks(text string) string {
	return strings.NewReplacer("[x]", "[ ]", "[X]", "[ ]").Replace(text)
}
