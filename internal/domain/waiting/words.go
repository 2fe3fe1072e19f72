package waiting

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/domain/forges"
	"github.com/tundish-go/tundish/internal/domain/quote"
	"github.com/tundish-go/tundish/internal/domain/verdict"
)

const (
	maxNames      = 3 // how many people or checks a clause lists
	maxNameBytes  = 60
	maxTitleBytes = 60
)

// describe fills in the texts of a wait. Whatever other people have written is quoted (WATCH-7.4).
func (f Facts) describe(w Wait) Wait {
	w.Label, w.Why = f.words(w.Reason)
	if f.Pull == 0 {
		w.Label = ""
	}
	if w.For == Nothing {
		return w
	}
	w.Text, w.Link = f.text(w), f.Link
	w.Advice, w.Command = f.nextStep(w)
	return f.withUnreadComment(w)
}

// words returns the Label and the Why for a reason.
func (f Facts) words(reason Reason) (label, why string) {
	label = f.plainLabel()
	switch reason {
	case Failed, Muted, BaseFails:
		return label, f.failureWords(reason)
	case Conflict:
		return "conflict", "it has a conflict"
	case ChangesRequested:
		return "needs changes", listOf(namesOf(f.unansweredReviews(), false)) + " requested changes"
	case Dequeued:
		return "dequeued", "the merge queue has removed it"
	case Stalled:
		return label, "its checks have ended without a result (" + listOf(slices.Concat(f.Verdict.Cancelled, f.Verdict.Unreported)) + ")"
	case Behind:
		return "behind", f.approvedBut() + "it must be updated from its base"
	case Ready:
		return label, "approved" + f.greenWords() + f.permissionWords()
	case NeedsApproval:
		return label, "a person must approve " + listOf(f.Verdict.Waiting)
	case Running:
		return label, "a result is still to come"
	case Draft:
		return label, "it is a draft"
	case ReviewRequested:
		reviewers := slices.Compact(slices.Sorted(slices.Values(slices.Concat(f.Open.Requested, f.objectors()))))
		return "awaits review", listOf(reviewers) + " must review it"
	case Blocked:
		return "blocked", f.approvedBut() + "the repository's rules block it, and no review is requested"
	case NoReviewer:
		if f.Open.Obstacle == verdict.Behind { // that hides whether a review is required
			return "no reviewer", "nobody has approved it, no review is requested, and it is behind its base"
		}
		return "no reviewer", "nobody has approved it, and no review is requested or required"
	case MayNotMerge:
		return "needs maintainer", "approved" + f.greenWords() + ", but a maintainer must merge it"
	case Queued:
		return "in merge queue", "it is in the merge queue"
	case AutoMerge:
		return "auto-merge", "it will merge by itself"
	}
	return label, whatIsUnknown(reason)
}

// failureWords returns the Why for failed checks.
func (f Facts) failureWords(reason Reason) string {
	words := "checks have failed (" + listOf(f.Failed) + ")"
	switch reason {
	case Muted:
		return words + ", too often to wake an agent"
	case BaseFails:
		return words + ", as they do on " + quote.Name(f.Verdict.Base)
	}
	return words
}

// whatIsUnknown returns the Why for a reason that is a gap in what tundish has seen, or "".
func whatIsUnknown(reason Reason) string {
	switch reason {
	case ChecksUnseen:
		return "tundish has not seen its checks end"
	case ReviewsUnseen:
		return "tundish has not seen its reviews"
	case MergeUntested:
		return "the server has not said yet whether it can be merged"
	}
	return ""
}

// plainLabel returns the state of a pull request, apart from what it waits for.
func (f Facts) plainLabel() string {
	switch {
	case f.PullState == "merged", f.PullState == "closed":
		return f.PullState
	case f.Open.Draft:
		return "draft"
	case len(f.approvers()) > 0 && len(f.objectors()) == 0 && !f.Open.Unread:
		return "approved"
	}
	return "open"
}

// approvedBut returns the words before an obstacle, or "" if nobody has approved the pull request.
func (f Facts) approvedBut() string {
	if len(f.approvers()) == 0 {
		return ""
	}
	return "approved, but "
}

func (f Facts) greenWords() string {
	switch {
	case f.Verdict.Hidden:
		return ", and no visible check is red"
	case f.Checks == string(verdict.None):
		return ", and it has no checks"
	}
	return " and green"
}

func (f Facts) permissionWords() string {
	if f.Open.MayMerge == verdict.Allowed {
		return ""
	}
	return " (who may merge it is unknown)"
}

// text returns the sentence of a wait.
func (f Facts) text(w Wait) string {
	own, subject := f.Session, f.Place
	if f.HasOpenPull() {
		subject = fmt.Sprintf("%s %s(%s)", f.forge().Number(f.Pull), f.title(), f.Branch)
	}
	text := subject + ": " + w.Why
	if rest, isFailure := strings.CutPrefix(w.Why, "checks have failed "); isFailure {
		text = "checks have failed on " + f.Place + " " + rest
	}

	switch {
	case w.Reason == ChecksUnseen && own.IsClosed:
		return own.Name + " has pushed " + f.Place + " and is closed, and tundish has not seen the checks end"
	case w.For == Author && w.IsListed:
		return text + ", in a commit that " + own.Name + " has not pushed"
	case !w.hasPassedToUser():
		return text
	case own.IsClosed:
		return text + ", and " + own.Name + " is closed"
	case own.CannotWake:
		return text + ", and mail cannot wake " + own.Name
	}
	return text + ", and " + own.Name + " has been idle since " + f.clock(own.ActiveAt)
}

// hasPassedToUser reports whether it would be the agent's turn, if that agent were at work.
func (w Wait) hasPassedToUser() bool {
	return w.For == User && !slices.Contains([]Reason{Ready, NeedsApproval, Muted, Blocked}, w.Reason)
}

// nextStep returns the Advice and the Command of a wait.
func (f Facts) nextStep(w Wait) (advice, command string) {
	own := f.Session
	mayMergeUnreviewed := f.Open.MayMerge != verdict.Forbidden && f.Open.Obstacle == "" && !f.isForeign(w.Reason)
	switch {
	case w.Reason == NeedsApproval:
		return "to approve it", f.Link
	case w.For == Author && w.Reason == Failed:
		return "no agent was woken for that; tell the person who pushed it", ""
	case w.Reason == BaseFails:
		return "get " + quote.Name(f.Verdict.Base) + " fixed, and then have " + own.Name + " update its branch", ""
	case w.For == User && w.Reason == Ready:
		return "to merge it", cmp.Or(f.MergeCommand, f.Link)
	case w.Reason == NoReviewer && mayMergeUnreviewed:
		return "to merge it as it is", cmp.Or(f.MergeCommand, f.Link)
	case w.Reason == Blocked, w.Reason == NoReviewer && f.Open.Obstacle != "":
		return "to see what is missing", f.Link
	case !w.hasPassedToUser():
		return "", ""
	case !own.IsClosed && own.CannotWake:
		return "type a prompt in " + own.Terminal + "; its mail comes with that", ""
	case !own.IsClosed:
		return "read what it last said, and tell it how to go on, in " + own.Terminal, ""
	case own.Folder == "":
		return "its folder is gone; to see the " + f.forge().Pull, f.Link
	case own.ResumeCommand == "":
		return "start " + own.Host + " on that branch in " + own.Folder, ""
	}
	return "to resume its conversation", own.ResumeCommand
}

// Remedy returns the advice with its command, or "" if there is none.
func (w Wait) Remedy() string {
	if w.Command == "" {
		return w.Advice
	}
	return w.Advice + ": " + w.Command
}

// IsLink reports whether Command is the address of a page.
func (w Wait) IsLink() bool { return strings.HasPrefix(w.Command, "https://") }

// ForAgent returns the sentences with which an answer of tundish ci ends: what the open pull request
// waits for, whether it is approved, and whether its red checks are required. Each begins with a
// space. It returns "" if no pull request is open (WATCH-10.11).
func ForAgent(f Facts) string {
	if !f.HasOpenPull() {
		return ""
	}
	f.Session.IsBusy = true // the agent is about to read this
	w := For(f)
	party := map[Party]string{
		Agent: "you", User: "your user", Checks: "its checks", Reviewer: "a reviewer", MergeQueue: "the server", Author: "its author",
	}[w.For]
	if w.For == Unknown {
		return fmt.Sprintf("%s%s It is unknown what %s waits for: %s.", f.requirementWords(), f.reviewWords(w), f.forge().PullName(f.Pull), w.Why)
	}
	return fmt.Sprintf("%s%s %s waits for %s: %s.", f.requirementWords(), f.reviewWords(w), f.forge().CapitalPullName(f.Pull), party, w.Why)
}

// requirementWords says whether a merge requires the red checks.
func (f Facts) requirementWords() string {
	switch {
	case !f.IsRed():
		return ""
	case len(f.RequiredFailures) > 0:
		return " Red and required for a merge: " + listOf(f.RequiredFailures) + "."
	case f.KnowsRequired:
		return " No red check is required for a merge."
	}
	return " It is unknown whether a merge requires the red checks."
}

// reviewWords says who has approved the pull request, unless the wait says that nobody has.
func (f Facts) reviewWords(w Wait) string {
	switch {
	case w.Reason == NoReviewer || w.Reason == ReviewsUnseen:
		return ""
	case f.Open.Since == 0, f.Open.Unread:
		return " Its reviews are unknown."
	case len(f.approvers()) == 0:
		return " Nobody has approved the " + f.forge().Pull + "."
	}
	return " Approved by " + listOf(f.approvers()) + "."
}

func (f Facts) forge() forges.Forge { return f.Verdict.Forge.Forge() }

// title returns the quoted title and a space, or "".
func (f Facts) title() string {
	if f.Open.Title == "" {
		return ""
	}
	return quote.Phrase(shorten(f.Open.Title, maxTitleBytes)) + " "
}

func (f Facts) clock(at int64) string {
	when := time.Unix(at, 0).In(f.Now.Location())
	if when.Format(time.DateOnly) == f.Now.Format(time.DateOnly) {
		return when.Format("15:04")
	}
	return when.Format("Jan 2 15:04")
}

// listOf lists the first few names of people or checks.
func listOf(names []string) string {
	var shown []string
	for _, name := range names[:min(len(names), maxNames)] {
		shown = append(shown, quote.Name(shorten(name, maxNameBytes)))
	}
	if len(names) > maxNames {
		shown = append(shown, "…")
	}
	return strings.Join(shown, ", ")
}

func shorten(text string, size int) string {
	if len(text) <= size {
		return text
	}
	return domain.Truncate(text, size) + "…"
}
