package tasks

import (
	"slices"
	"strings"
	"unicode"
)

// Ticks records which jobs have had their tasks checked off in the file during a run (TASK-3.4).
type Ticks struct {
	markOf map[int64]Mark // by job, if it has a task or an open twin

	newOpen, newTicked []string // the words of the titles that have appeared since the start
}

// NewTicks matches the jobs to the current tasks. atStart holds the tasks as they were when the run began.
func NewTicks(atStart, tasks []Task, jobs []Job) *Ticks {
	addedCopies := map[identity]int{} // by first line
	isOpenAt := map[identity]bool{}   // by place
	for _, task := range tasks {
		addedCopies[identityOfTask(task).line()]++
		if task.Mark == Open {
			isOpenAt[identityOfTask(task).place()] = true
		}
	}
	for _, task := range atStart {
		addedCopies[identityOfTask(task).line()]--
	}

	ticks := &Ticks{markOf: map[int64]Mark{}}
	jobOfTask, _ := match(tasks, jobs)
	for i, task := range tasks {
		switch job := jobOfTask[i]; {
		case job.ID != 0:
			ticks.markOf[job.ID] = task.Mark
		case task.Mark == Open:
			ticks.newOpen = append(ticks.newOpen, wordsOf(task.Title))
		case addedCopies[identityOfTask(task).line()] > 0:
			ticks.newTicked = append(ticks.newTicked, wordsOf(task.Title))
		}
	}

	// A twin that was ticked and also moved or reworded has left its place to the next one, which must keep its job.
	isInPlace := map[int64]bool{}
	for i, job := range jobOfTask {
		isInPlace[job.ID] = job.Key.Section == tasks[i].Key.Section
	}
	for _, job := range jobs {
		if !isInPlace[job.ID] && isOpenAt[identityOfJob(job).place()] {
			ticks.markOf[job.ID] = Open
		}
	}
	return ticks
}

// Has reports whether a job's checkbox is no longer empty. The task is recognized even if its title was also struck
// through or had a comment appended. If the job could equally belong to an open task, it does not count as checked.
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
