package tasks

import (
	"slices"
	"strings"

	"github.com/tundish-go/tundish/domain"
)

// These constants limit the size of a task's section, which is repeated in each of its jobs.
const (
	maxLabelBytes   = 200
	maxSectionBytes = 1000
)

// label is a heading with its level, or a plain bullet with its indentation.
type label struct {
	depth int
	text  string
}

// checklistReader finds the outermost checkboxes in Markdown, line by line.
type checklistReader struct {
	tasks       []Task
	openTasks   int
	strayBoxes  []int // their lines
	hasCheckbox bool

	sections           []section // one for each heading so far
	boxesAboveSections []int     // the lines of the empty ones above the first heading
	hasTaskHeadings    bool

	lineNumber        int     // from 1
	headings, bullets []label // those above the present line
	paragraph         string  // the previous line, if it was prose outside of a task
	isAfterBlank      bool

	task       *Task // the one whose lines are being read, or nil
	taskIndent int
	details    strings.Builder

	fence       string // of the present code block
	fenceIndent int
	isInComment bool
	hiddenBoxes []int // the lines of the empty ones in the present comment or code block, which may never be closed
}

// parseChecklist returns the checkboxes of a text.
func parseChecklist(text string) List {
	r := checklistReader{}
	for line := range strings.SplitSeq(text, "\n") {
		if r.read(line); r.openTasks > MaxTasks {
			break
		}
	}

	r.endTask()
	return List{Tasks: r.tasks, IsChecklist: r.hasCheckbox, HasTaskHeadings: r.hasTaskHeadings, StrayBoxes: slices.Concat(r.strayBoxes, r.hiddenBoxes)}
}

func (r *checklistReader) read(line string) {
	r.lineNumber++
	indent, text := cutIndent(line)
	switch {
	case r.isInComment:
		r.isInComment = !strings.Contains(text, "-->") || opensComment(text)
		r.noteCheckbox(text)
		r.hiddenBoxes = append(r.hiddenBoxes, r.emptyBoxesIn(text)...)
	case text == "":
		r.paragraph = ""
		r.addDetail("")
	case r.fence != "" && !r.endsUnclosedFence(indent, text):
		if closesFence(text, r.fence) && indent < r.fenceIndent+tabWidth {
			r.fence = ""
		}
		r.addDetail(line)
		r.hiddenBoxes = append(r.hiddenBoxes, r.emptyBoxesIn(text)...)
	case strings.HasPrefix(text, "<!--"):
		r.isInComment = opensComment(text)
		r.noteCheckbox(strings.TrimSpace(strings.TrimPrefix(text, "<!--")))
	case r.isIndentedCode(indent):
		r.noteCheckbox(text)
		r.skipBoxesIn(text)
		return // its next line is code too
	default:
		r.hiddenBoxes = nil
		r.readContent(line, indent, text)
	}

	if r.fence == "" && !r.isInComment {
		r.hiddenBoxes = nil
	}
	r.isAfterBlank = text == ""
}

// emptyBoxesIn returns the present line's number once for each of its empty checkboxes.
func (r *checklistReader) emptyBoxesIn(text string) []int {
	return slices.Repeat([]int{r.lineNumber}, countEmptyBoxes(text))
}

func (r *checklistReader) skipBoxesIn(text string) {
	boxes := r.emptyBoxesIn(text)
	r.strayBoxes = append(r.strayBoxes, boxes...)
	if len(boxes) > 0 {
		r.addToSection(Open)
	}
}

// endsUnclosedFence reports whether a line begins the next task, although the present one has left a code block open.
func (r *checklistReader) endsUnclosedFence(indent int, text string) bool {
	_, _, isTask := cutTask(text)
	return isTask && r.task != nil && indent <= r.taskIndent && r.fenceIndent > r.taskIndent
}

func (r *checklistReader) isIndentedCode(indent int) bool {
	isInList := r.task != nil || len(r.bullets) > 0
	return indent >= tabWidth && r.isAfterBlank && !isInList
}

// noteCheckbox makes the file a checklist if a line has a checkbox, even one that is not a task.
func (r *checklistReader) noteCheckbox(text string) {
	_, _, isTask := cutTask(text)
	r.hasCheckbox = r.hasCheckbox || isTask
}

// cutTask splits a line that begins with a checkbox. Only an empty or a ticked one may lack its bullet.
func cutTask(text string) (_ Mark, title string, isTask bool) {
	content, isItem := cutBullet(text)
	mark, title, hasCheckbox := cutCheckbox(content)
	isBare := strings.HasPrefix(content, "[ ] ") || mark == Ticked && title != ""
	return mark, title, hasCheckbox && (isItem || isBare)
}

// readContent reads a line outside of comments and code blocks.
func (r *checklistReader) readContent(line string, indent int, text string) {
	content, isItem := cutBullet(text)
	r.fence, r.fenceIndent = openingFence(content), indent
	if r.isInComment = strings.HasSuffix(text, "<!--"); r.isInComment {
		text = strings.TrimSpace(strings.TrimSuffix(text, "<!--"))
	}
	mark, title, isTask := cutTask(text)
	if isTask && title != "" {
		r.addToSection(mark)
	}
	if r.continuesTask(indent, text, isItem || isTask) {
		if r.task.Mark != Open {
			r.skipBoxesIn(text)
		}
		r.addDetail(line)
		return
	}

	r.endTask()
	r.bullets = above(r.bullets, indent)
	previous := r.paragraph
	r.paragraph = ""
	switch level, heading := cutHeading(text); {
	case isTask:
		r.hasCheckbox = true
		r.task, r.taskIndent = &Task{Mark: mark, Title: title, Section: r.section()}, indent
		r.hasTaskHeadings = r.hasTaskHeadings || mark == Open && len(r.headings) > 0 && namesATask(r.headings[len(r.headings)-1].text)
		return
	case isItem:
		r.bullets = append(r.bullets, label{indent, content})
	case level > 0:
		r.beginSection(label{level, heading}, r.lineNumber)
	case previous != "" && underlineLevel(text) > 0:
		r.beginSection(label{underlineLevel(text), previous}, r.lineNumber-1)
	default:
		r.paragraph = text
	}
	r.skipBoxesIn(text)
}

// countEmptyBoxes counts the checkbox with which a line begins, after any bullets and signs of quotation. In a heading
// or a row of a table, it counts all, except those in code spans, which belong to a legend.
func countEmptyBoxes(text string) (count int) {
	if level, _ := cutHeading(text); level == 0 && !strings.HasPrefix(text, "|") {
		if mark, _, isTask := cutTask(fromLastMarker(text)); isTask && mark == Open {
			return 1
		}
		return 0
	}

	for i, part := range strings.Split(text, "`") {
		if isCode := i%2 == 1; !isCode {
			count += strings.Count(part, "[ ]")
		}
	}
	return count
}

// continuesTask reports whether a line belongs to the present task. An item that is off by one space is its sibling.
// Prose or code directly below the task needs no indentation.
func (r *checklistReader) continuesTask(indent int, text string, isItem bool) bool {
	switch level, _ := cutHeading(text); {
	case r.task == nil:
		return false
	case isItem:
		return indent > r.taskIndent+1
	case indent > r.taskIndent:
		return true
	default:
		isLabel := level > 0 || underlineLevel(text) > 0 || strings.HasSuffix(text, ":") || strings.HasPrefix(text, "**") || strings.HasPrefix(text, "<")
		return !r.isAfterBlank && !isLabel
	}
}

func above(labels []label, depth int) []label {
	return slices.DeleteFunc(labels, func(l label) bool { return l.depth >= depth })
}

func (r *checklistReader) section() string {
	var texts []string
	size := 0
	for _, l := range slices.Backward(slices.Concat(r.headings, r.bullets)) {
		text := domain.Truncate(l.text, maxLabelBytes)
		if size += len(text); size <= maxSectionBytes && text != "" {
			texts = append(texts, text)
		}
	}
	slices.Reverse(texts)
	return strings.Join(texts, " > ")
}

func (r *checklistReader) addDetail(line string) {
	if r.task != nil {
		r.details.WriteString(line)
		r.details.WriteByte('\n')
	}
}

// endTask completes the present task. A checkbox without any text is only a placeholder.
func (r *checklistReader) endTask() {
	if r.task == nil {
		return
	}
	task := *r.task
	task.Details = strings.TrimRight(r.details.String(), " \t\n")
	r.task = nil
	r.details.Reset()
	if isBlank(task.Title) {
		task.Title, task.Details, _ = strings.Cut(strings.TrimSpace(task.Details), "\n")
	}
	if isBlank(task.Title) {
		return
	}
	if r.tasks = append(r.tasks, task); task.Mark == Open {
		r.openTasks++
	}
}
