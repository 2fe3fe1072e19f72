package tasks

import (
	"fmt"
	"path"
	"strings"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/domain/plaintext"
)

// The limits of a file.
const (
	MaxTasks     = 10_000 // open ones
	MaxFileBytes = 8 << 20
)

// Parse returns the tasks in the content of the file with the given name (TASK-1). It stops reading when it has found
// more than MaxTasks open ones.
func Parse(name string, content []byte) (list List, _ error) {
	if err := plaintext.Check(fmt.Sprintf("the file %q", name), content); err != nil {
		return list, err
	}
	text := strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(string(content))
	text = strings.ReplaceAll(strings.TrimPrefix(text, "\uFEFF"), "\n\uFEFF", "\n")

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

	occurrences := map[string]int{}
	for i, task := range list.Tasks {
		title := titleDigest(task.Title)
		list.Tasks[i].Key = Key{title, digestOfWords(task.Section), digestOfWords(task.Details), occurrences[title]}
		occurrences[title]++
		if list.IsChecklist {
			list.Tasks[i].Number = numberOf(task.Title)
		}
	}
	return list, nil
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

func isBlank(text string) bool { return plaintext.IsBlank([]byte(text)) }
