package tasks

import (
	"fmt"
	"path"
	"strings"

	"github.com/tundish-go/tundish/domain"
)

// Limits on a task file.
const (
	MaxTasks     = 10_000 // open tasks
	MaxFileBytes = 8 << 20
)

// Parse returns the tasks in a file, given its name and content (TASK-1). It stops reading as soon as it finds more
// than MaxTasks open tasks.
func Parse(name string, content []byte) (list List, _ error) {
	text, err := textOf(name, content)
	if err != nil {
		return list, err
	}

	list = parseChecklist(text)
	extension := strings.ToLower(path.Ext(name))
	isMarkdown := extension == ".md" || extension == ".markdown"
	switch {
	case list.IsChecklist:
	case isMarkdown && len(list.StrayBoxes) > 0:
		list.IsChecklist = true
	case isMarkdown:
		return list, &domain.Error{
			Code: domain.Invalid, Text: fmt.Sprintf("the file %q has no checkbox", name),
			Remedy: `write each task as "- [ ] Fix the login", or put one task on each line of a .txt file`,
		}
	default:
		list = List{Tasks: parseLines(text)}
		list.LooksStructured = looksStructured(extension, list.Tasks)
	}

	list.addKeys()
	return list, nil
}

// textOf checks a file's content, and unifies its line ends.
func textOf(name string, content []byte) (string, error) {
	if err := domain.CheckPlainText(fmt.Sprintf("the file %q", name), content); err != nil {
		return "", err
	}
	text := strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(string(content))
	return strings.ReplaceAll(strings.TrimPrefix(text, "\uFEFF"), "\n\uFEFF", "\n"), nil
}

func (l List) addKeys() {
	occurrences := map[string]int{}
	for i := range l.Tasks {
		task := &l.Tasks[i]
		title, details := titleDigest(task.Title), task.Details
		if l.IsBySections {
			details = withoutTicks(details)
		}

		task.Key = Key{
			Title: title, Section: digestOfWords(task.Section), Details: digestOfWords(details),
			Occurrence: occurrences[title], IsSection: l.IsBySections,
		}
		occurrences[title]++
		if l.IsChecklist {
			task.Number = numberOf(task.Title)
		}
	}
}

func parseLines(text string) (tasks []Task) {
	for line := range strings.SplitSeq(text, "\n") {
		if !isBlank(line) && len(tasks) <= MaxTasks {
			tasks = append(tasks, Task{Title: line})
		}
	}
	return tasks
}

// titleDigest leaves out the bullet that a plain file's line may have, so that its list can be renumbered.
func titleDigest(title string) string {
	if content, isItem := cutBullet(strings.TrimSpace(title)); isItem && content != "" {
		title = content
	}
	return digestOfWords(title)
}

// numberOf returns the digits that titleDigest leaves out.
func numberOf(title string) string {
	title = strings.TrimSpace(title)
	if content, isItem := cutBullet(title); !isItem || content == "" {
		return ""
	}
	return strings.TrimSuffix(title, strings.TrimLeft(title, "0123456789"))
}

func isDigit(character byte) bool { return '0' <= character && character <= '9' }

func isBlank(text string) bool { return domain.IsBlank([]byte(text)) }
