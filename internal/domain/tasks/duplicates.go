package tasks

import (
	"slices"
	"strings"

	"github.com/tundish-go/tundish/internal/domain/tracking"
)

// AmbiguousTitles returns the titles of a checklist's open tasks that differ from another task only in their place,
// each title once (TASK-3.6). No matching can tell which of two such tasks was added or deleted. If the plan shows
// every copy as done, that no longer matters.
func AmbiguousTitles(list List, plan Plan) (titles []string) {
	if !list.IsChecklist {
		return nil // its lines are a program's input, and cannot be reworded
	}
	withoutPlace := func(key Key) Key { return Key{Title: key.Title, Section: key.Section, Details: key.Details} }
	copies, doneCopies := map[Key]int{}, map[Key]int{}
	for _, task := range list.Tasks {
		copies[withoutPlace(task.Key)]++
	}
	for _, step := range plan {
		if step.Status == Done {
			doneCopies[withoutPlace(step.Task.Key)]++
		}
	}
	isListed := map[string]bool{}
	for _, task := range list.Tasks {
		key := withoutPlace(task.Key)
		isAmbiguous := task.Mark == Open && copies[key] > 1 && doneCopies[key] < copies[key]
		if isAmbiguous && !isListed[key.Title] {
			isListed[key.Title] = true
			titles = append(titles, task.Title)
		}
	}
	return titles
}

// doubtfulTick is a ticked task that may have been reworded or moved, so that its job is in doubt.
type doubtfulTick struct {
	index          int // among the tasks
	words, section string
}

// keepOpenDuplicates corrects a matching of tasks that have the same title (TASK-3.1). If the first of them is ticked,
// and also reworded or moved, the second becomes the first occurrence and gets the done job. Its own job would then be
// cancelled, so the two jobs are exchanged.
func keepOpenDuplicates(tasks []Task, jobOfTask, unmatched []Job) {
	ticks, jobsByTitle := findDoubts(tasks, jobOfTask, unmatched)
	ticksByTitle := map[string][]doubtfulTick{} // those that no exchange has used yet
	openTasks := map[string]int{}               // by title
	for _, task := range tasks {
		if task.Mark == Open {
			openTasks[task.Key.Title]++
		}
	}
	for i, task := range tasks {
		done, candidates := jobOfTask[i], jobsByTitle[task.Key.Title]
		if task.Mark != Open || done.State != tracking.Done {
			continue
		}
		own := slices.IndexFunc(candidates, func(job *Job) bool {
			// A job with other details gets replaced. The next start could then give the done job to another open task.
			nextStartAgrees := job.Key.Details == task.Key.Details || openTasks[task.Key.Title] == 1
			isLater := job.Key.Occurrence > done.Key.Occurrence
			return job.State != tracking.Done && isLater && nextStartAgrees && !fitsBetter(task.Key, done.Key, job.Key)
		})
		if own < 0 {
			continue
		}
		similar, isKnown := ticksByTitle[task.Key.Title]
		if !isKnown {
			similar = ticksBeginningWith(ticks, wordsOf(task.Title))
		}
		if at := findTickOfDone(similar, i, task.Key, candidates[own].Key, candidates); at >= 0 {
			jobOfTask[i], *candidates[own] = *candidates[own], done
			similar = slices.Delete(similar, at, at+1)
		}
		ticksByTitle[task.Key.Title] = similar
	}
}

func ticksBeginningWith(ticks []doubtfulTick, words string) (found []doubtfulTick) {
	for _, tick := range ticks {
		if strings.HasPrefix(tick.words, words) {
			found = append(found, tick)
		}
	}
	return found
}

// findTickOfDone finds a tick that may have stood above the open task at index. It returns -1 if there is none, or if
// the ticks below that task outnumber the later done jobs, which shows that the unfinished job is one that was ticked.
func findTickOfDone(ticks []doubtfulTick, index int, task, unfinished Key, spare []*Job) int {
	isBelow := func(tick doubtfulTick) bool { return tick.index > index && tick.section == task.Section }
	ticksBelow, laterDoneJobs := 0, 0
	for _, tick := range ticks {
		if isBelow(tick) {
			ticksBelow++
		}
	}
	for _, job := range spare {
		if job.State == tracking.Done && job.Key.Occurrence > unfinished.Occurrence {
			laterDoneJobs++
		}
	}
	if ticksBelow > laterDoneJobs {
		return -1
	}

	hasStayed := task.Section == unfinished.Section // so a tick in another section has moved there
	return slices.IndexFunc(ticks, func(tick doubtfulTick) bool { return tick.index < index || hasStayed && !isBelow(tick) })
}

// findDoubts returns the ticks that have neither a done job nor one of their own section, and the jobs that have such
// a tick or no task.
func findDoubts(tasks []Task, jobOfTask, unmatched []Job) (ticks []doubtfulTick, jobsByTitle map[string][]*Job) {
	jobsByTitle = map[string][]*Job{}
	for i, job := range unmatched {
		jobsByTitle[job.Key.Title] = append(jobsByTitle[job.Key.Title], &unmatched[i])
	}
	for i, task := range tasks {
		job := &jobOfTask[i]
		isInPlace := job.ID != 0 && job.Key.Section == task.Key.Section
		if task.Mark == Open || isInPlace || job.State == tracking.Done {
			continue
		}
		ticks = append(ticks, doubtfulTick{i, wordsOf(task.Title), task.Key.Section})
		if job.ID != 0 {
			jobsByTitle[job.Key.Title] = append(jobsByTitle[job.Key.Title], job)
		}
	}
	return ticks, jobsByTitle
}

// fitsBetter reports whether one job has the task's section or details, while the other does not.
func fitsBetter(task, one, other Key) bool {
	return task.Section == one.Section && task.Section != other.Section || task.Details == one.Details && task.Details != other.Details
}
