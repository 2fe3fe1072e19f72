package main

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
)

// The bounds of a checklist with ten times as many tasks as another.
const (
	maxTasksGrowth = 20 // of the processor time
	maxTasksMemory = 150e6
)

// taskFiles measures how the cost of tundish work --file grows from a tenth of the tasks to all of them.
func taskFiles(dir string, programs []program, tasks int) (missed error) {
	_, _ = fmt.Fprintf(os.Stdout, "%s\n\n| build | tasks are | %d tasks, processor ms | %d tasks | ratio | memory, MB |\n|---|---|---:|---:|---:|---:|\n",
		machine(), tasks/10, tasks)
	for _, p := range programs {
		few, fewErr := runChecklistTwice(dir, p, tasks/10)
		many, manyErr := runChecklistTwice(dir, p, tasks)
		if err := cmp.Or(fewErr, manyErr); err != nil {
			return err
		}
		for i, verb := range []string{"run", "skipped"} {
			growth := ms(many[i].cpu()) / ms(few[i].cpu())
			_, _ = fmt.Fprintf(os.Stdout, "| %s | %s | %.0f | %.0f | %.1f | %d |\n", p.name, verb, ms(few[i].cpu()), ms(many[i].cpu()), growth, many[i].memory()/1e6)
			if growth > maxTasksGrowth || many[i].memory() > maxTasksMemory {
				missed = fmt.Errorf("the %s build misses a bound when tasks are %s", p.name, verb)
			}
		}
	}
	return missed
}

// runChecklistTwice measures a runner that does all the tasks of a new checklist, and then one that finds them done.
func runChecklistTwice(dir string, p program, tasks int) (runs [2]outcome, _ error) {
	home, err := os.MkdirTemp(dir, "tasks-")
	if err != nil {
		return runs, err
	}
	checklist := []byte("# Plan\n")
	for n := range tasks {
		checklist = fmt.Appendf(checklist, "- [ ] Add tests for the package number %d\n  Cover its errors too.\n", n)
	}
	file := filepath.Join(home, "TODO.md")
	err = os.WriteFile(file, checklist, 0o600)
	for i := 0; i < len(runs) && err == nil; i++ {
		runs[i], err = run(command{args: []string{p.path, "--db", filepath.Join(home, "jobs.db"), "work", "--file", file, "--", "true"}, env: []string{"HOME=" + home}})
	}
	return runs, err
}
