package tasks

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func parseSections(t *testing.T, text string) List {
	t.Helper()
	list, err := ParseSections("plan.md", []byte(text))
	if err != nil {
		t.Fatal(err)
	}
	return list
}

// Rules: TASK-5.1
func TestHeadingsWithBoxesAreTasks(t *testing.T) {
	marks := map[Mark]string{Open: "open", Ticked: "ticked", Unknown: "unknown"}
	for name, c := range map[string]struct {
		text string
		want []string // mark|section|title|details
	}{
		"only those with boxes":  {"# P\nprose\n## A\nFiles: a\n\n- [ ] b\n\n## B", []string{"open|P|A|Files: a\n\n- [ ] b"}},
		"up to any heading":      {"# A\n- [ ] a\n## B\n- [x] b", []string{"open||A|- [ ] a", "ticked|A|B|- [x] b"}},
		"half ticked":            {"# A\n- [ ] a\n- [x] b", []string{"open||A|- [ ] a\n- [x] b"}},
		"below a ticked box":     {"# A\n- [x] a\n  - [ ] b", []string{"open||A|- [x] a\n  - [ ] b"}},
		"another mark":           {"# A\n- [-] a\n- [x] b", []string{"unknown||A|- [-] a\n- [x] b"}},
		"in a quotation":         {"# A\n> - [ ] a", []string{"open||A|> - [ ] a"}},
		"a placeholder":          {"# A\n- [x] a\n- [ ]", []string{"ticked||A|- [x] a\n- [ ]"}},
		"code":                   {"# A\n- [x] a\n```\n# b\n- [ ] c\n```", []string{"ticked||A|- [x] a\n```\n# b\n- [ ] c\n```"}},
		"underlined headings":    {"A\n==\n- [ ] a\n\nB\n==\n- [ ] b", []string{"open||A|- [ ] a", "open||B|- [ ] b"}},
		"a heading without text": {"# A\n##\n- [ ] a", []string{"open||A|##\n- [ ] a"}},
	} {
		var got []string
		for _, task := range parseSections(t, c.text).Tasks {
			got = append(got, fmt.Sprintf("%s|%s|%s|%s", marks[task.Mark], task.Section, task.Title, task.Details))
		}
		if diff := cmp.Diff(c.want, got); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}

// Rules: TASK-5.1
func TestBoxesAboveTheFirstHeadingAreSkipped(t *testing.T) {
	const above = "- [ ] a\n- [x] b\n  - [ ] c\n"
	if got := parseSections(t, above+"# A\n- [x] d\n  - [ ] e").StrayBoxes; !slices.Equal(got, []int{1, 3}) {
		t.Errorf("got the lines %v", got)
	}
	if _, err := ParseSections("plan.md", []byte(above)); err == nil || !strings.Contains(err.Error(), "no heading") {
		t.Errorf("got %v", err)
	}
}

// Rules: TASK-5.1
func TestHeadingsWithoutBoxesAreCounted(t *testing.T) {
	for text, want := range map[string]string{
		"# Shop\n## A\n- [ ] a\n## B\n- [x] b":              "",
		"# Shop\n## Goal\n## A\n- [ ] a\n### Notes":         "Goal|Notes",
		"## Task 1\n### Steps\n- [ ] a":                     "",
		"## Goal\n## Task 1\n1. Test\n## Criteria\n- [ ] a": "Task 1|Goal",
	} {
		if got := strings.Join(parseSections(t, text).SkippedHeadings, "|"); got != want {
			t.Errorf("%q: got %q, want %q", text, got, want)
		}
	}
}

// Rules: TASK-5.1
func TestTickedStepIsNoEditOfItsSection(t *testing.T) {
	for after, want := range map[string]Status{
		"# 1. A\n- [x] a\n- [ ] b": Waiting,
		"# 1. A\n- [ ] a\n- [ ] c": Edited,
		"# 1. A\n- [x] a\n- [x] b": Closed,
	} {
		var q queue
		q.sync(parseSections(t, "# 1. A\n- [ ] a\n- [ ] b"))
		if plan := q.sync(parseSections(t, after)); len(plan) != 1 || plan[0].Status != want {
			t.Errorf("%q: got %+v, want %s", after, []Step(plan), want)
		}
	}
}

// Rules: TASK-5.2
func TestStoredKeysShowHowTheFileWasRead(t *testing.T) {
	const text = "# a\n- [ ] a"
	lists := []List{parse(t, text), parseSections(t, text)}
	for stored, first := range lists {
		key, isTask := KeyOf(new(first.Tasks[0].Key.String()))
		for read, second := range lists {
			if got := (Queue{Jobs: []Job{{Key: key}}}).IsReadOtherwise(second); !isTask || got != (stored != read) {
				t.Errorf("the key %v and the list %+v: got %t", key, second, got)
			}
		}
	}
}

// Rules: TASK-5.3
func TestHeadingsThatNameTasksAreNoticed(t *testing.T) {
	for text, want := range map[string]bool{
		"# Task 2: Add a cart\n- [ ] a": true,
		"# Task 2\n- [ ] a":             true,
		"# Task 2\n- [x] a":             false,
		"# Task 2\n## Notes\n- [ ] a":   false,
		"# Tasks\n- [ ] a":              false,
		"# Task list\n- [ ] a":          false,
		"# 2\n- [ ] a":                  false,
	} {
		if got := parse(t, text).HasTaskHeadings; got != want {
			t.Errorf("%q: got %t", text, got)
		}
	}
}
