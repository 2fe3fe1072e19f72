package verdict

import (
	"fmt"
	"strings"

	"github.com/tundish-go/tundish/internal/domain/quote"
)

const maxNames = 5 // in one list

// Text returns the verdict on one line. place says which commit it is about, as in "on fix at
// 1f50751". Only the text of a pass has the word "passed", and "all checks" only without a doubt.
func (v Verdict) Text(place string) string {
	switch {
	case v.State == Passed && v.Doubts() == "":
		return "all checks " + place + " have finished and passed: " + listOf(v.Succeeded) + "."
	case v.State == Passed:
		return "the checks that ran " + place + " have finished and passed: " + listOf(v.Succeeded) + "." + v.Doubts()
	}
	return fmt.Sprintf(v.headline(), place) + v.Reasons()
}

// headline returns the first sentence of any verdict but a pass, with a verb for the place.
func (v Verdict) headline() string {
	switch {
	case v.State == Failed && len(v.Failed) == 0:
		return "the checks %s have failed, but only where the base branch fails too."
	case v.State == Failed:
		return "the checks %s have failed."
	case v.State == Pending:
		return "the checks %s have not finished."
	case v.State == None:
		return "no check has run %s."
	case len(v.Waiting) > 0:
		return "the checks %s cannot finish without approval, so tell your user."
	case len(v.Cancelled) > 0:
		return "the checks %s have ended without a result."
	}
	return "nothing has failed %s, but the result is incomplete."
}

// Reasons returns a sentence for each kind of check and each doubt. A space precedes each.
func (v Verdict) Reasons() string {
	return sentence("Failed", v.Failed) +
		sentence("Failed on "+quote.Name(v.Base)+" too", v.FailedOnBase) +
		sentence("Waiting for a person's approval", v.Waiting) +
		sentence("Cancelled", v.Cancelled) +
		sentence("Running", v.Running) +
		sentence("Succeeded", v.Succeeded) +
		v.Doubts()
}

// Doubts returns a sentence for each reason why the checks that have run may not tell the whole
// truth, or "" if there is none. A space precedes each.
func (v Verdict) Doubts() string {
	var text string
	if v.Conflict {
		text += " The pull request has a conflict, and GitHub starts none of its workflows until that is resolved."
	} else if v.MergeUnknown {
		text += " GitHub has not said yet whether the pull request can be merged."
	}
	text += sentence("Required, but not reported", v.Unreported) +
		sentence("Skipped", v.Skipped) +
		sentence("Not started, unlike on an earlier commit", v.Absent) +
		sentence("Still running, but not started by the push", v.Background)
	if v.Hidden {
		text += " The token may not read the checks of other apps, so one of them may be red."
	}
	return text
}

// Caveat returns the weightiest doubt or obstacle in a few words, to follow the state in a list of
// branches. It has no name that others have chosen, and is "" if there is nothing to add.
func (v Verdict) Caveat() string {
	switch {
	case v.State == Failed && len(v.Failed) == 0:
		return "as on the base branch"
	case v.State == Failed, v.State == Pending, v.State == None:
		return ""
	case len(v.Waiting) > 0:
		return "approval needed"
	case len(v.Cancelled) > 0:
		return fmt.Sprint(len(v.Cancelled), " cancelled")
	case v.Conflict:
		return "conflict"
	case len(v.Unreported) > 0:
		return fmt.Sprint(len(v.Unreported), " required but missing")
	case v.Hidden:
		return "some hidden from the token"
	case len(v.Background) > 0:
		return fmt.Sprint(len(v.Background), " still running")
	case len(v.Skipped)+len(v.Absent) > 0:
		return fmt.Sprint(len(v.Skipped)+len(v.Absent), " skipped")
	}
	return ""
}

func sentence(title string, names []string) string {
	if len(names) == 0 {
		return ""
	}
	return " " + title + ": " + listOf(names) + "."
}

// listOf returns the first names, marked as the words of others (WATCH-7.4), and counts the rest.
func listOf(names []string) string {
	var shown []string
	for _, name := range names[:min(len(names), maxNames)] {
		shown = append(shown, quote.Name(name))
	}
	if len(names) > maxNames {
		shown = append(shown, fmt.Sprint("and ", len(names)-maxNames, " more"))
	}
	return strings.Join(shown, ", ")
}
