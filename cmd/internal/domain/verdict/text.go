package verdict

import (
	"fmt"
	"strings"

	"github.com/tundish-go/tundish/domain/quote"
)

const maxNames = 5 // how many names a sentence lists

// Text describes the verdict on one line. place says which commit it is about, as in "on fix at
// 1f50751". Agents act on the wording, so it follows two rules: the word "passed" is used only if
// the state is Passed, and "all checks" only if there are also no [Verdict.Doubts].
func (v Verdict) Text(place string) string {
	withPull := v
	withPull.NoPull = false
	switch {
	case v.State == Passed && v.Doubts() == "":
		return "all checks " + place + " have finished and passed: " + listOf(v.Succeeded) + "."
	case v.State == Passed && withPull.Doubts() == "": // none was left out
		return "the checks " + place + " have finished and passed: " + listOf(v.Succeeded) + "." + v.Doubts()
	case v.State == Passed:
		return "the checks that ran " + place + " have finished and passed: " + listOf(v.Succeeded) + "." + v.Doubts()
	case v.State == Failed && len(v.Failed) == 0:
		others := v
		others.FailedOnBase = nil
		return "the checks " + place + " have failed only as on " + quote.Name(v.Base) + ": " + listOf(v.FailedOnBase) + "." + others.Reasons()
	}
	return fmt.Sprintf(v.headlineFormat(), place) + v.Reasons()
}

// SaysNothingFailed reports whether the first sentence of a text is that of [Verdict.Text] for a pass, or for
// a commit without a red check or anything to wait for.
func SaysNothingFailed(text string) bool {
	first, _, _ := strings.Cut(text, ". ")
	return strings.Contains(first, " have finished and passed: ") || strings.Contains(first, "no check has run ") ||
		strings.Contains(first, "nothing has failed ")
}

// headlineFormat returns the first sentence for any verdict but a pass. It is a format string with
// one %s for the place.
func (v Verdict) headlineFormat() string {
	switch {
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

// Reasons lists the checks by outcome, in one sentence for each outcome, and then adds the
// [Verdict.Doubts]. Each sentence begins with a space.
func (v Verdict) Reasons() string {
	return sentence("Failed", v.Failed) +
		sentence("Failed on "+quote.Name(v.Base)+" too", v.FailedOnBase) +
		v.sentenceWithWords("Waiting for a person's approval", v.Waiting) +
		sentence("Cancelled", v.Cancelled) +
		v.sentenceWithWords("Running", v.Running) +
		sentence("Succeeded", v.Succeeded) +
		v.Doubts()
}

// Doubts explains why the checks that ran may not tell the whole story, for example because others
// were skipped or cannot be read. It returns one sentence for each reason, or "" if there is none.
// Each sentence begins with a space.
func (v Verdict) Doubts() string {
	var text string
	forge := v.Forge.Forge()
	switch {
	case v.checksCannotStart():
		text += " The " + forge.Pull + " has a conflict, and " + forge.Title + " starts none of its workflows until that is resolved."
	case v.Conflict:
		text += " The " + forge.Pull + " has a conflict."
	case v.MergeUnknown:
		text += " " + forge.Title + " has not said yet whether the " + forge.Pull + " can be merged."
	}

	text += sentence("Required, but not reported", v.Unreported) +
		sentence("Failed, but allowed to", v.Tolerated) +
		sentence("Waiting for the "+forge.Pull+" below", v.AwaitsStack) +
		sentence("Skipped", v.Skipped) +
		sentence("Not started, unlike on an earlier commit", v.Absent) +
		sentence("Not run here, and red when it last ran", v.FailedBefore)

	if v.NoPull {
		text += " There is no " + forge.Pull + ", so any checks that need one have not run."
	}
	if v.Unread {
		text += " A request to " + forge.Title + " has failed, so it is unknown whether that is all."
	}
	if v.Hidden {
		text += " The token may not read the checks of other apps, so one of them may be red."
	}
	return text
}

// Caveat returns the most important doubt or obstacle in a few words, or "" if there is none. It is
// shown after the state in lists of branches. It contains no names of checks, so it needs no
// quoting.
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
	case v.Unread:
		return "partly unknown"
	case v.Hidden:
		return "some hidden from the token"
	case len(v.FailedBefore) > 0:
		return fmt.Sprint(len(v.FailedBefore), " red when last run")
	case len(v.Tolerated) > 0:
		return fmt.Sprint(len(v.Tolerated), " allowed to fail")
	case len(v.Skipped)+len(v.Absent) > 0:
		return fmt.Sprint(len(v.Skipped)+len(v.Absent), " skipped")
	}
	return ""
}

// BlockingText returns a sentence that says whether failed checks, which have just been named, block a merge.
// required has those of them that a merge requires, and isKnown says that it lacks none.
func BlockingText(failed, required []string, isKnown bool) string {
	switch {
	case len(required) == 0 && isKnown:
		return "The failure does not block the merge."
	case len(required) == 0:
		return "It is unknown whether the failure blocks the merge."
	case len(without(failed, required)) == 0:
		return "The failure blocks the merge."
	}
	return "The failure of " + listOf(required) + " blocks the merge."
}

// sentence returns " TITLE: NAMES.", or "" if there are no names.
func sentence(title string, names []string) string {
	if len(names) == 0 {
		return ""
	}
	return " " + title + ": " + listOf(names) + "."
}

// sentenceWithWords is like sentence, followed by what the services say about the checks that it names.
func (v Verdict) sentenceWithWords(title string, names []string) string {
	text := sentence(title, names)
	for _, name := range names[:min(len(names), maxNames)] {
		text += Quotation(name, v.Says[name])
	}
	return text
}

// Quotation returns a sentence that quotes a service's words about a check, or "" if there are none. It
// begins with a space.
func Quotation(name, words string) string {
	if words == "" {
		return ""
	}
	return " " + quote.Name(name) + " says: " + quote.Phrase(strings.TrimSuffix(words, ".")) + "."
}

// listOf lists the first maxNames names and counts the rest. The names are quoted where needed,
// since other people chose them (WATCH-7.4).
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
