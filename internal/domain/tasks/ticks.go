package tasks

import (
	"slices"
	"strings"
	"unicode"
)

// Ticks says which jobs have been ticked in a file during a run (TASK-3.4).
type Ticks struct {
	markOf map[int64]Mark // by job, if it has a task

	newOpen, newTicked []string // the words of the titles that have appeared since the start
}

// NewTicks matches the jobs to the present tasks. atStart has the tasks with which the run began.
func NewTicks(atStart, tasks []Task, jobs []Job) *Ticks {
	addedCopies := map[string]int{} // by title
	for _, task := range tasks {
		addedCopies[task.Key.Title]++
	}
	for _, task := range atStart {
		addedCopies[task.Key.Title]--
	}

	tasks = withoutOldTicks(atStart, tasks, jobs)
	ticks := &Ticks{markOf: map[int64]Mark{}}
	jobOfTask, _ := match(tasks, jobs)
	for i, task := range tasks {
		switch job := jobOfTask[i]; {
		case job.ID != 0:
			ticks.markOf[job.ID] = task.Mark
		case task.Mark == Open:
			ticks.newOpen = append(ticks.newOpen, wordsOf(task.Title))
		case addedCopies[task.Key.Title] > 0:
			ticks.newTicked = append(ticks.newTicked, wordsOf(task.Title))
		}
	}
	return ticks
}

// withoutOldTicks leaves out the ticks that were in their sections at the start, since they say nothing about the jobs of
// other titles. Those whose own title has a job stay.
func withoutOldTicks(atStart, tasks []Task, jobs []Job) (rest []Task) {
	hasJob := map[string]bool{} // by title
	for _, job := range jobs {
		hasJob[job.Key.Title] = true
	}
	placeOf := func(task Task) Key { return Key{Title: task.Key.Title, Section: task.Key.Section} }
	oldTicks := map[Key]int{}
	for _, task := range atStart {
		if task.Mark != Open && !hasJob[task.Key.Title] {
			oldTicks[placeOf(task)]++
		}
	}
	for _, task := range tasks {
		if task.Mark != Open && oldTicks[placeOf(task)] > 0 {
			oldTicks[placeOf(task)]--
			continue
		}
		rest = append(rest, task)
	}
	return rest
}

// Has reports whether a job's checkbox is no longer empty. Whoever has ticked it may also have struck its
// title through, or appended a remark. If the job may as well be that of an open task, it is not ticked.
func (t *Ticks) Has(job int64, title string) bool {
	if mark, hasTask := t.markOf[job]; hasTask {
		return mark != Open
	}
	words := wordsOf(title)
	mayBeItsTitle := func(other string) bool { return strings.HasPrefix(other, words) }
	return slices.ContainsFunc(t.newTicked, mayBeItsTitle) && !slices.ContainsFunc(t.newOpen, mayBeItsTitle)
}

// wordsOf returns a title without punctuation and emoji, and with a space after each word.
func wordsOf(title string) string {
	isSeparator := func(r rune) bool {
		return !unicode.In(r, unicode.Letter, unicode.Number, unicode.Mark) || unicode.Is(unicode.Variation_Selector, r)
	}
	return strings.Join(strings.FieldsFunc(title, isSeparator), " ") + " "
}
