package tasks

import (
	"cmp"
	"slices"
)

// identity is what a task has in common with its job. Each step of a matching leaves some fields empty.
type identity struct {
	key    Key
	number string
}

func identityOfTask(task Task) identity { return identity{task.Key, task.Number} }
func identityOfJob(job Job) identity    { return identity{job.Key, job.Number} }

// line has the first line.
func (id identity) line() identity { return identity{Key{Title: id.key.Title}, id.number} }

// place adds the headings.
func (id identity) place() identity {
	return identity{Key{Title: id.key.Title, Section: id.key.Section}, id.number}
}

// position adds how many equal first lines stand above it.
func (id identity) position() identity {
	id.key.Details = ""
	return id
}

// match returns the job of each task, which is zero if it has none, and the jobs without a task (TASK-3.1).
//
// Tasks and jobs are paired by their first lines and headings. Twins are paired in order, by their positions if those
// have stayed. What is left of a first line has lost its headings, so it is paired only if the numbers agree.
func match(tasks []Task, jobs []Job) (jobOfTask, unmatched []Job) {
	m := matching{tasks: tasks, jobOfTask: make([]Job, len(tasks)), unmatched: slices.Clone(jobs)}
	m.pair(identity.position, openFirst)
	m.pair(identity.place, openFirst)
	m.pair(identity.line, onlyIfAsMany)
	return m.jobOfTask, m.unmatched
}

type matching struct {
	tasks                []Task
	jobOfTask, unmatched []Job
}

// group has the indexes of some tasks that are alike, in the file's order.
type group struct{ all, open, closed []int }

// choice returns the tasks of a group that get its jobs, in the order of those.
type choice func(tasks group, jobs int) []int

// openFirst prefers the open tasks if there are too few jobs, because a task that has always been ticked has had none.
func openFirst(tasks group, jobs int) []int {
	if jobs >= len(tasks.all) {
		return tasks.all
	}
	chosen := slices.Concat(tasks.open, tasks.closed)[:jobs]
	slices.Sort(chosen)
	return chosen
}

func onlyIfAsMany(tasks group, jobs int) []int {
	switch jobs {
	case len(tasks.all):
		return tasks.all
	case len(tasks.open):
		return tasks.open
	}
	return nil
}

// pair groups the unpaired tasks and jobs by a part of their identities, and pairs the chosen ones of each group.
func (m *matching) pair(partOf func(identity) identity, choose choice) {
	groups := map[identity]group{}
	for i, task := range m.tasks {
		if m.jobOfTask[i].ID != 0 {
			continue
		}
		part := partOf(identityOfTask(task))
		alike := groups[part]
		alike.all = append(alike.all, i)
		if task.Mark == Open {
			alike.open = append(alike.open, i)
		} else {
			alike.closed = append(alike.closed, i)
		}
		groups[part] = alike
	}

	jobsOf := map[identity][]Job{}
	for _, job := range m.unmatched {
		part := partOf(identityOfJob(job))
		jobsOf[part] = append(jobsOf[part], job)
	}

	isPaired := map[int64]bool{}
	for part, jobs := range jobsOf {
		slices.SortStableFunc(jobs, func(a, b Job) int { return cmp.Compare(a.Key.Occurrence, b.Key.Occurrence) })
		for n, i := range choose(groups[part], len(jobs)) {
			m.jobOfTask[i] = jobs[n]
			isPaired[jobs[n].ID] = true
		}
	}
	m.unmatched = slices.DeleteFunc(m.unmatched, func(job Job) bool { return isPaired[job.ID] })
}

// AmbiguousTitles returns the titles of a checklist's open tasks that have a duplicate under the same headings, listing
// each title once (TASK-3.6). Such tasks are ambiguous because there is no way to tell which duplicate was added or
// deleted. A title is omitted if the plan shows all of its duplicates as done, since the ambiguity no longer matters.
func AmbiguousTitles(list List, plan Plan) (titles []string) {
	if !list.IsChecklist {
		return nil // its lines are a program's input, and cannot be reworded
	}
	twins, doneTwins := map[identity]int{}, map[identity]int{}
	for _, task := range list.Tasks {
		twins[identityOfTask(task).place()]++
	}
	for _, step := range plan {
		if step.Status == Done {
			doneTwins[identityOfTask(step.Task).place()]++
		}
	}

	isListed := map[identity]bool{}
	for _, task := range list.Tasks {
		id := identityOfTask(task)
		isAmbiguous := task.Mark == Open && twins[id.place()] > 1 && doneTwins[id.place()] < twins[id.place()]
		if isAmbiguous && !isListed[id.line()] {
			isListed[id.line()] = true
			titles = append(titles, task.Title)
		}
	}
	return titles
}
