package tasks

import (
	"slices"
	"strings"

	"github.com/tundish-go/tundish/internal/domain/tracking"
)

// looseTick is a ticked task that may have been reworded or moved, so that its job is in doubt.
type looseTick struct {
	index          int // among the tasks
	words, section string
}

// keepOpenDuplicates corrects a matching of tasks that have the same title (TASK-3.1). If the first of them is ticked,
// and also reworded or moved, the second becomes the first occurrence and gets the done job. Its own job would then be
// cancelled, so the two jobs are exchanged.
func keepOpenDuplicates(tasks []Task, jobOfTask, unmatched []Job) {
	ticks, jobsByTitle := findDoubts(tasks, jobOfTask, unmatched)
	openTasks := map[string]int{} // by title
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
			isLasting := job.Key.Details == task.Key.Details || openTasks[task.Key.Title] == 1
			return job.State != tracking.Done && isLasting && !fitsBetter(task.Key, done.Key, job.Key)
		})
		if own < 0 {
			continue
		}
		words, hasStayed := wordsOf(task.Title), task.Key.Section == candidates[own].Key.Section
		tickOfDone := slices.IndexFunc(ticks, func(tick looseTick) bool {
			mayHaveBeenEarlier := tick.index < i || hasStayed && tick.section != task.Key.Section
			return mayHaveBeenEarlier && strings.HasPrefix(tick.words, words)
		})
		if tickOfDone >= 0 {
			jobOfTask[i], *candidates[own] = *candidates[own], done
			ticks = slices.Delete(ticks, tickOfDone, tickOfDone+1)
		}
	}
}

// findDoubts returns the ticks without a job of their own section, and the jobs that have such a tick or no task.
func findDoubts(tasks []Task, jobOfTask, unmatched []Job) (ticks []looseTick, jobsByTitle map[string][]*Job) {
	jobsByTitle = map[string][]*Job{}
	for i, job := range unmatched {
		jobsByTitle[job.Key.Title] = append(jobsByTitle[job.Key.Title], &unmatched[i])
	}
	for i, task := range tasks {
		job := &jobOfTask[i]
		isInPlace := job.ID != 0 && job.Key.Section == task.Key.Section
		if task.Mark == Open || isInPlace {
			continue
		}
		ticks = append(ticks, looseTick{i, wordsOf(task.Title), task.Key.Section})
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
