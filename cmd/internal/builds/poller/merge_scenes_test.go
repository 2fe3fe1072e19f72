package poller

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

// expectRedBases checks how many entries say that a landing has broken main.
func (o *office) expectRedBases(want int) {
	o.Helper()
	_, findings, _ := o.service.Builds.Report(o.Context())
	got := 0
	for _, finding := range findings {
		if strings.Contains(finding.Text, "has failed since") {
			got++
		}
	}
	if got != want {
		o.Errorf("want %d entries about a red base, got %+v", want, findings)
	}
}

// Rules: SEE-10.3
func TestALongPushIsBlamedOnlyIfItsBaseWasGreen(t *testing.T) {
	for wasRed, want := range map[bool]int{true: 0, false: 1} {
		simulate(t, func(r *rig) {
			o := newOffice(r, 0)
			o.watcher.User = r.service.Sessions.Person()
			o.buildMain(false)
			task := o.add("topic/1")
			o.build(task)
			o.expectNoise(1, 0)
			r.repo.Push("main", "ann")
			o.buildMain(wasRed)
			for range 14 {
				r.repo.Push("main", "me")
			}
			r.pushByHand(task.agent.Folder)
			o.buildMain(true)
			o.expectNoise(want, 0)
		})
	}
}

// Rules: SEE-10.2
func TestASecondMergeOfABranchDoesNotEndTheWatchOfItsFirst(t *testing.T) {
	for _, hasFailedBefore := range []bool{true, false} {
		simulate(t, func(r *rig) {
			o := newOffice(r, 0)
			o.buildMain(false)
			task := o.add("topic/1")
			o.build(task)
			o.expectNoise(1, 0)
			task.pull.Merge()
			first := r.repo.Run("main", "CI", "test")
			if hasFailedBefore {
				first.End("failure")
			}
			o.poll(time.Minute)

			r.repo.Push(task.branch, "me")
			second := r.repo.Pull(r.repo, task.branch, "me")
			o.poll(time.Minute)
			second.Merge()
			o.poll(time.Minute)
			if !hasFailedBefore {
				first.End("failure")
			}
			o.buildMain(true)
			for range 3 {
				o.poll(5 * time.Minute)
			}
			if told := fmt.Sprint(o.notifications); strings.Count(told, "has failed since") != 1 {
				r.Errorf("want one notification of the red base, got %s", told)
			}
			o.expectRedBases(1)

			r.repo.Push("main", "ann")
			o.buildMain(false)
			o.expectNoise(0, 0)
			o.expectRedBases(0)
		})
	}
}

// Rules: SEE-9.5
func TestAPushJustBeforeAChangeOfTheBaseIsNotCalledGreen(t *testing.T) {
	for getsTests, want := range map[bool]string{true: "green", false: "no check is known to have run since its base became main"} {
		simulate(t, func(r *rig) {
			o := newOffice(r, 0)
			r.repo.Push("dev", "ann")
			task := o.add("topic/1")
			task.pull.SetBase("dev")
			o.build(task)
			o.expectNoise(1, 0)

			o.update(task)
			task.pull.SetBase("main")
			o.poll(time.Second)
			if o.build(task); getsTests {
				task.pull.Run("Main only", "integration").End("success")
			}
			o.expectNoise(1, 0, want)
		})
	}
}
