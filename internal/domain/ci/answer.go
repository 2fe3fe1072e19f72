package ci

import (
	"fmt"
	"slices"
	"strings"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/forge"
)

const (
	maxNames = 5 // in one list
	askAgain = " To hear the result, run tundish ci again."
)

// tally has the names of a commit's checks.
type tally struct{ running, failed, held, cancelled, passed []string }

// tallyOf does not wait for what a schedule or a comment has started.
func tallyOf(checks []forge.Check) (t tally) {
	for _, c := range checks {
		var list *[]string
		switch {
		case c.Result == forge.Red:
			list = &t.failed
		case c.Result == forge.Green:
			list = &t.passed
		case c.Result == forge.Skipped || c.Unprompted:
			continue
		case c.Held:
			list = &t.held
		case !c.Stopped:
			list = &t.running
		default:
			list = &t.cancelled
		}
		hasJobs := c.Key == "" && slices.ContainsFunc(checks, func(job forge.Check) bool {
			return job.Group == c.Group && job.Key != "" && job.Stopped == c.Stopped && (job.Result == c.Result || c.Result == forge.Green)
		})
		waitsWithRun := c.Stopped && slices.ContainsFunc(checks, func(run forge.Check) bool { return run.Group == c.Group && run.Held })
		if name := domain.Truncate(c.Name, 100); (c.Held || !hasJobs && !waitsWithRun) && !slices.Contains(*list, name) {
			*list = append(*list, name)
		}
	}
	return t
}

func (t tally) empty() bool { return len(t.failed)+len(t.held)+len(t.cancelled)+len(t.passed) == 0 }

// String gives a sentence to each kind of check that there is.
func (t tally) String() (text string) {
	titles := []string{"Failed", "Waiting for a person's approval", "Cancelled", "Running", "Passed"}
	for i, names := range [][]string{t.failed, t.held, t.cancelled, t.running, t.passed} {
		if len(names) > maxNames {
			names = append(names[:maxNames:maxNames], fmt.Sprint("and ", len(names)-maxNames, " more"))
		}
		if len(names) > 0 {
			text += " " + titles[i] + ": " + strings.Join(names, ", ") + "."
		}
	}
	return text
}

func (r Request) place() string { return fmt.Sprintf("on %s at %.7s", r.Branch.Branch, r.Commit) }

func (r Request) say(format string, args ...any) *Answer {
	return &Answer{Text: r.Branch.Repo + ": " + domain.Escape(fmt.Sprintf(format, args...)), Wake: true}
}

func (r Request) unknown(why string) *Answer {
	return r.say("the result of the checks %s is unknown: %s.", r.place(), why)
}

func (r Request) elsewhere(head string) *Answer {
	if head == "" {
		return r.unknown("GitHub has no such branch, so it was not pushed or has been deleted")
	}
	return r.unknown(fmt.Sprintf("the head on GitHub is %.7s, so this commit was not pushed or a newer push has replaced it", head))
}

// told ends the request of a session that a failure has woken.
func (r Request) told(t tally) *Answer {
	if len(t.running) == 0 {
		return &Answer{}
	}
	a := r.say("other checks %s had not finished yet."+askAgain, r.place())
	a.Wake = false
	return a
}

func (r Request) unfinished(t tally) *Answer {
	return r.say("the checks %s have not finished within an hour.%s"+askAgain, r.place(), t)
}

func (r Request) finished(t tally, f Facts) *Answer {
	switch {
	case t.empty() && slices.ContainsFunc(f.Look.Pulls, func(p forge.Pull) bool { return !p.Closed && p.Mergeable == forge.Red }):
		return r.say("no check has run %s, and its pull request has a conflict.", r.place())
	case t.empty():
		return r.say("no check has run %s.", r.place())
	case len(t.failed) > 0 && f.Muted:
		return r.say("the checks %s have failed.%s A check has failed five times or more, so tell your user before you try again.", r.place(), t)
	case len(t.failed) > 0:
		return r.say("the checks %s have failed.%s", r.place(), t)
	case len(t.held) > 0:
		return r.say("the checks %s cannot finish without approval, so tell your user.%s", r.place(), t)
	case len(t.cancelled) > 0:
		return r.say("the checks %s have ended without a result.%s", r.place(), t)
	}
	return r.say("all checks %s have finished and passed: %s", r.place(), strings.TrimPrefix(t.String(), " Passed: "))
}
