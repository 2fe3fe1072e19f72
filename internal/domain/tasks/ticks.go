package tasks

import (
	"slices"
	"strings"
	"unicode"
)

// Ticks says which jobs have been ticked in a file during a run (TASK-3.4).
type Ticks struct {
	markOf   map[int64]Mark // by job, if it has a task
	reworded []string       // the words of each ticked task whose title is new since the start
}

// NewTicks matches the jobs to the present tasks. atStart has the tasks with which the run began.
func NewTicks(atStart, tasks []Task, jobs []Job) *Ticks {
	isOldTitle := map[string]bool{}
	for _, task := range atStart {
		isOldTitle[task.Key.Title] = true
	}
	ticks := &Ticks{markOf: map[int64]Mark{}}
	jobOfTask, _ := match(tasks, jobs)
	for i, task := range tasks {
		if job := jobOfTask[i]; job.ID != 0 {
			ticks.markOf[job.ID] = task.Mark
		} else if task.Mark != Open && !isOldTitle[task.Key.Title] {
			ticks.reworded = append(ticks.reworded, wordsOf(task.Title))
		}
	}
	return ticks
}

// Has reports whether a job's checkbox is no longer empty. Whoever has ticked it may also have struck its
// title through, or appended a remark.
func (t *Ticks) Has(job int64, title string) bool {
	if mark, hasTask := t.markOf[job]; hasTask {
		return mark != Open
	}
	words := wordsOf(title)
	return slices.ContainsFunc(t.reworded, func(ticked string) bool { return strings.HasPrefix(ticked, words) })
}

// wordsOf returns a title without punctuation and markup, and with a space after each word.
func wordsOf(title string) string {
	isSeparator := func(r rune) bool { return !unicode.In(r, unicode.Letter, unicode.Number, unicode.Mark) }
	return strings.Join(strings.FieldsFunc(title, isSeparator), " ") + " "
}
