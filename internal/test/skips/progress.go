package main

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"
)

// progress is how far go test has come.
type progress struct {
	passed map[string]int // the tests and subtests of each package that is still running
	done   int            // packages
}

func (p *progress) count(e event) {
	switch {
	case e.Action == "start":
		p.passed[e.Package] = 0
	case e.Action == "pass" && e.Test != "":
		p.passed[e.Package]++
	case e.Test == "" && slices.Contains([]string{"pass", "fail", "skip"}, e.Action):
		delete(p.passed, e.Package)
		p.done++
	}
}

// report returns one line.
func (p *progress) report(elapsed time.Duration) string {
	var running []string
	for _, pkg := range slices.Sorted(maps.Keys(p.passed)) {
		running = append(running, fmt.Sprintf("%s %d", strings.TrimPrefix(pkg, module), p.passed[pkg]))
	}
	state := "working"
	if len(running) > 0 {
		state = fmt.Sprintf("packages done: %d; tests passed so far: %s", p.done, strings.Join(running, ", "))
	}
	return fmt.Sprintf("... %v: %s\n", elapsed.Round(time.Second), state)
}
