package tasks

import "slices"

// likeness names the parts of a key that must be equal, besides the title.
type likeness struct{ section, details, occurrence bool }

// likenesses returns the ways in which a task and a job can be alike, the strongest first (TASK-3.1).
func likenesses() []likeness {
	return []likeness{
		{section: true, details: true, occurrence: true},
		{section: true, details: true},
		{section: true, occurrence: true},
		{section: true},
		{details: true},
		{occurrence: true},
		{},
	}
}

// partsOf returns a key with only those parts. counts is false if they say nothing, as missing details do.
func (l likeness) partsOf(key Key) (parts Key, counts bool) {
	parts.Title = key.Title
	if l.section {
		parts.Section = key.Section
	}
	if l.details {
		parts.Details = key.Details
	}
	if l.occurrence {
		parts.Occurrence = key.Occurrence
	}
	return parts, !l.details || l.occurrence || key.Details != ""
}

// match returns the job of each task, which is zero if it has none, and the jobs without a task. Among equals, open
// tasks choose first, so that doubt never repeats a job.
func match(tasks []Task, jobs []Job) (jobOfTask, unmatched []Job) {
	jobOfTask, unmatched = make([]Job, len(tasks)), slices.Clone(jobs)
	for _, likeness := range likenesses() {
		candidates := map[Key][]*Job{}
		for i, job := range unmatched {
			if parts, counts := likeness.partsOf(job.Key); counts {
				candidates[parts] = append(candidates[parts], &unmatched[i])
			}
		}
		for _, mark := range []Mark{Open, Ticked, Unknown} {
			for i, task := range tasks {
				parts, _ := likeness.partsOf(task.Key)
				if task.Mark == mark && jobOfTask[i].ID == 0 && len(candidates[parts]) > 0 {
					taken := candidates[parts][0]
					jobOfTask[i], *taken, candidates[parts] = *taken, Job{}, candidates[parts][1:]
				}
			}
		}
		unmatched = slices.DeleteFunc(unmatched, func(job Job) bool { return job.ID == 0 })
	}
	keepOpenDuplicates(tasks, jobOfTask, unmatched)
	return jobOfTask, unmatched
}
