package tasks

import (
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func parse(t *testing.T, text string) List {
	t.Helper()
	list, err := Parse("tasks.txt", []byte(text))
	if err != nil {
		t.Fatal(err)
	}
	return list
}

// Rules: TASK-1.1, TASK-1.2
func TestOpenTasksOfAFile(t *testing.T) {
	for name, c := range map[string]struct {
		text string
		want []string // section|title|details
	}{
		"plain lines":       {" a \n\n\u200b\n# b\n[1] c\n[]", []string{"| a |", "|# b|", "|[1] c|", "|[]|"}},
		"bullets":           {"* [ ] a\n+ [ ] b\n1. [ ] c\n10) [ ] d\n-[ ] e\n- [] f\n[ ] g", []string{"|a|", "|b|", "|c|", "|d|", "|e|", "|f|", "|g|"}},
		"details":           {"- [ ] a\n  b\n\n\t- [ ] c\n\nprose\n- [ ] d\nwrapped", []string{"|a|  b\n\n\t- [ ] c", "|d|wrapped"}},
		"a stray space":     {"- [ ] a\n - [ ] b", []string{"|a|", "|b|"}},
		"labels":            {"- [ ] a\nLater:\n  - [ ] b\n**Soon**\n- [ ] c\n</details>", []string{"|a|", "|b|", "|c|"}},
		"headings":          {"T\n==\n## A\n### B\n- [ ] a\n## C\n- [ ] b", []string{"T > A > B|a|", "T > C|b|"}},
		"plain bullets":     {"- A\n  - B\n\n    - [ ] a\n  - [ ] b\n- [ ] c", []string{"A > B|a|", "A|b|", "|c|"}},
		"other marks":       {"- [X] a\n  - [ ] b\n- [-] c\n  - [ ] d\n- [ ]* e\n- [ ] *f*", []string{"|*f*|"}},
		"links":             {"- [x](url)\n  - [ ] [a](url)", []string{"[x](url)|[a](url)|"}},
		"comments":          {"<!--\n- [ ] a\n-->\n- [ ] b\n  <!-- - [ ] c -->\n- [ ] strip <!-- too\n- [ ] d", []string{"|b|", "|strip <!-- too|", "|d|"}},
		"only a comment":    {"Plan\n<!-- - [ ] a -->", nil},
		"code":              {"````\n```\n- [ ] a\n```\n````\n\n    - [ ] b\n    - [ ] b\n\n- [ ] c", []string{"|c|"}},
		"code in a task":    {"- [ ] a\n  ~~~\n# b\n  ~~~\n- [ ] c", []string{"|a|  ~~~\n# b\n  ~~~", "|c|"}},
		"an unclosed fence": {"- [ ] a\n  ```\n- [ ] b", []string{"|a|  ```", "|b|"}},
		"placeholders":      {"- [ ]\n- [ ] \n  a", []string{"|a|"}},
	} {
		for _, lineEnd := range []string{"\n", "\r\n", "\r"} {
			var got []string
			for _, task := range parse(t, "\uFEFF"+strings.ReplaceAll(c.text, "\n", lineEnd)).Tasks {
				if task.Mark == Open {
					got = append(got, task.Section+"|"+task.Title+"|"+task.Details)
				}
			}
			if diff := cmp.Diff(c.want, got); diff != "" {
				t.Errorf("%s with %q (-want +got):\n%s", name, lineEnd, diff)
			}
		}
	}
}

// Rules: TASK-1.4
func TestFilesWithoutReadableTasksAreRefused(t *testing.T) {
	for content, want := range map[string]string{"- a": "no checkbox", "\xff\xfe-\x00": "UTF-16", "- [ ] caf\xe9": "UTF-8"} {
		if _, err := Parse("TODO.MD", []byte(content)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v", content, err)
		}
	}
	for _, line := range []string{"a\n", "- [ ] a\n"} {
		if got := parse(t, strings.Repeat(line, 3*MaxTasks)).Count(Open); got <= MaxTasks || got > MaxTasks+2 {
			t.Errorf("%q: %d tasks were read", line, got)
		}
	}
}

// Queues store these keys, so another digest would repeat every finished task.
func TestKeysStayAsTheyWereStored(t *testing.T) {
	const stored = "task/ca978112ca1bbdca/3e23e8160039594a/2e7d2c03a9507ae2/1"
	key := parse(t, "# b\n- [x] a\n- [ ] a\n  c").Tasks[1].Key
	if decoded, isTask := KeyOf(new(stored)); key.String() != stored || !isTask || decoded != key {
		t.Errorf("got %v and %v", key, decoded)
	}
	if numbered := parse(t, "# b\n- [x] a\n- [ ] 12. a\n  c").Tasks[1]; numbered.Key != key || numbered.Number != "12" {
		t.Errorf("with a number, got %+v", numbered)
	}
	for _, other := range []*string{nil, new("task/7"), new("task/a/b/c/1"), new(stored + "x")} {
		if key, isTask := KeyOf(other); isTask {
			t.Errorf("a user's key is taken for %v", key)
		}
	}
}

// Rules: TASK-1.1
func TestEmptyBoxesThatNoJobGetsAreCounted(t *testing.T) {
	for name, c := range map[string]struct {
		text string
		want []int
	}{
		"in headings":             {"# Tasks (`[ ]` is open)\n## [ ] a", []int{2}},
		"below other boxes":       {"- [x] b\n  - [ ] c\n  - [x] d\n- [ ] e\n  - [ ] f", []int{2}},
		"after several markers":   {"1. - [ ] a\n- - [x] b\n- > - [ ] c", []int{1, 3}},
		"in a quotation":          {"> - [ ] a\n>> [ ] b\n> a [ ] c", []int{1, 2}},
		"in a table":              {"| [ ] a | [x] b | [ ] c |", []int{1, 1}},
		"indented like code":      {"Plan\n\n\t- [ ] a\n\t- [ ] b", []int{3, 4}},
		"after an unclosed fence": {"```\n- [ ] a\n```\n```\n- [ ] b", []int{5}},
		"in an unclosed comment":  {"<!--\n- [ ] a\n-->\n<!--\n- [ ] b", []int{5}},
		"a task's own fence":      {"- [ ] a\n  ```\n  - [ ] b\n- [ ] ```", nil},
	} {
		if list, err := Parse("TODO.md", []byte(c.text)); err != nil || !list.IsChecklist || !slices.Equal(list.StrayBoxes, c.want) {
			t.Errorf("%s: got %+v (%v)", name, list, err)
		}
	}
}
