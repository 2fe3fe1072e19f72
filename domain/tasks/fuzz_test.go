package tasks

import (
	"reflect"
	"strings"
	"testing"
	"unicode/utf8"
)

func FuzzChecklist(f *testing.F) {
	for _, text := range []string{
		"- [ ] a\n- [x] b\n- [ ] a\n", "# Cart\n\n1. [ ] 2. Add tax\n   - [ ] step\n\n   more\n* [-] later\n", "one\n\n- two\n",
		"Task 1\n======\n- group\n\t- [ ]\n\t  café\n## Task 2\n[ ] bare\n", "- [ ] a\n  ```\n  - [ ] code\n- [ ] b <!--\n- [ ] c\n-->\n",
		"\uFEFF| [ ] | `[ ]` |\r\n> - [ ] quoted\r\n\r\n    - [ ] code\r\n~~~\r\n- [ ] open",
	} {
		f.Add(text)
	}

	f.Fuzz(func(t *testing.T, text string) {
		unix := strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(text)
		for _, parse := range []func(string, []byte) (List, error){Parse, ParseSections} {
			list, err := parse("tasks.txt", []byte(text))
			if err != nil {
				continue
			}
			checkListAgainstText(t, list, unix)

			// An editor that changes only the line ends must not cause any task to be done again.
			saved, err := parse("tasks.txt", []byte(strings.ReplaceAll(unix+"\n", "\n", "\r\n")))
			if err != nil {
				t.Fatalf("with other line ends: %v", err)
			}
			if !reflect.DeepEqual(saved, list) {
				t.Errorf("other line ends turn %+v into %+v", list, saved)
			}
		}
	})
}

// checkListAgainstText demands that the tasks come from the text in its order, and that their keys tell them apart.
func checkListAgainstText(t *testing.T, list List, text string) {
	t.Helper()
	rest, keys := text, map[Key]bool{}
	for _, task := range list.Tasks {
		_, after, isFound := strings.Cut(rest, task.Title)
		if !isFound || isBlank(task.Title) || strings.Contains(task.Title, "\n") {
			t.Fatalf("the title %q is not from a line of %q", task.Title, rest)
		}
		if !utf8.ValidString(task.Title + task.Details + task.Section) {
			t.Errorf("a character is cut in %+v", task)
		}
		if keys[task.Key] {
			t.Errorf("%+v has the key of an earlier task", task)
		}
		rest = after
		keys[task.Key] = true
	}

	lines := strings.Split(text, "\n")
	for _, number := range list.StrayBoxes {
		if !strings.Contains(lines[number-1], "[") {
			t.Errorf("line %d is reported, but has no checkbox", number)
		}
	}
}
