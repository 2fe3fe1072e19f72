package poller

import (
	"fmt"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/internal/test/short"
)

// Checks fail, hang and are cancelled. Agents give up and quit, reviewers object, and merges break main. In every
// fourth seed, a colleague has broken main before the work begins. Other agents have tasks without a pull request, and
// ask in their terminals, where the user sometimes stays at the keyboard.
// Rules: SEE-8.10, SEE-8.2, SEE-8.4, SEE-4.6, SEE-4.7, SEE-4.8, SEE-4.10, SEE-4.11, SEE-4.12, SEE-10.4
func TestEveryPullRequestIsMergedAlthoughNobodyActsUnlessTold(t *testing.T) {
	short.Skip(t)
	seeds := uint64(4)
	if slow() {
		seeds = 20
	}
	for _, setting := range []string{"alone", "team", "stack"} {
		var pulls, plain, notifications, wakes int
		for seed := range seeds {
			t.Run(fmt.Sprint(setting, " ", seed), func(t *testing.T) {
				simulate(t, func(r *rig) {
					o := openOffice(r, setting, seed)
					if o.runUntilQuiet(); o.isMainRed {
						r.Error("main stays red")
					}
					for _, task := range o.tasks {
						if task.isMerged == task.isDraft {
							r.Errorf("%s is left: %+v, %+v", task.branch, *task, *task.work)
						}
						if setting == "alone" && !task.hadMishap && !task.isDraft {
							if plain++; task.notifications != 1 || task.wakes != 0 {
								r.Errorf("the plain %s has cost %d notifications and %d wake-ups", task.branch, task.notifications, task.wakes)
							}
						}
						if task.notifications == 0 && task.isOpen {
							r.Errorf("the user has never heard of %s", task.branch)
						}
						pulls, wakes = pulls+1, wakes+task.wakes
					}
					for _, c := range o.chores {
						if !c.isDone || c.notifications+c.seenStops != c.stops {
							r.Errorf("%s has stopped %d times, for %d notifications; the user knows that it is done: %t", c.agent.Name, c.stops, c.notifications, c.isDone)
						}
					}
					if notifications += len(o.notifications); r.Failed() {
						r.Log(strings.Join(o.notifications, "\n"))
					}
				})
			})
		}
		t.Logf("%s: %d pull requests (%d plain), %d notifications, %d wake-ups", setting, pulls, plain, notifications, wakes)
	}
}

// openOffice returns an office with three pull requests, a draft, and three tasks without either.
func openOffice(r *rig, setting string, seed uint64) *office {
	o := newOffice(r, seed)
	r.service.Sessions.LastInput = o.lastInput
	if o.mishaps, o.isTeam = 25, setting == "team"; o.isTeam {
		r.repo.Protect("test")
	}
	o.buildMain(seed%4 == 3)
	for i := range 3 {
		if t := o.add(fmt.Sprint("topic/", i)); setting == "stack" && i > 0 {
			t.below, t.hasMainsFlaw = o.tasks[i-1], false
			t.pull.SetBase(t.below.branch)
		}
	}
	draft := o.add("topic/draft")
	draft.isDraft = true
	draft.pull.SetDraft(true)
	for questions := range 3 {
		c := &chore{agent: o.openAgent(fmt.Sprint("chore", questions)), questions: questions}
		o.chores = append(o.chores, c)
		o.give(c)
	}
	return o
}
