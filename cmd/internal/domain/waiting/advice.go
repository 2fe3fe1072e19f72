package waiting

import (
	"cmp"
	"slices"
	"strings"

	"github.com/tundish-go/tundish/domain/quote"
)

// hasPassedToUser reports whether it would be the agent's turn, if that agent had been told and were at work.
func (w Wait) hasPassedToUser() bool {
	return w.For == User && slices.Contains([]Reason{Failed, Conflict, ChangesRequested, Dequeued, Behind, BaseRepaired}, w.Reason)
}

// nextStep returns the Advice and the Command of a wait.
func (f Facts) nextStep(w Wait) (advice, command string) {
	switch {
	case w.OffersMerge && w.Reason == Ready:
		return "to merge it", cmp.Or(f.MergeCommand, f.Link)
	case w.OffersMerge:
		return "to merge it as it is", cmp.Or(f.MergeCommand, f.Link)
	case w.Reason == NeedsApproval:
		return "to approve it", f.Link
	case w.For == Author && w.Reason == Failed:
		return "no agent was woken for that; tell the person who pushed it", ""
	case w.Reason == BaseFails:
		return "get " + f.baseName() + " fixed; tundish watches it until it passes", ""
	case w.Reason == Blocked, w.Reason == NoReviewer && f.Open.Obstacle != "":
		return "to see what is missing", f.Link
	case w.hasPassedToUser(), w.Reason == Unpushed:
		return f.stepToAgent()
	case w.For == User:
		return f.stepAtForge(w.Reason)
	}
	return "", ""
}

// stepAtForge returns the next step for what only the user can do.
func (f Facts) stepAtForge(reason Reason) (advice, command string) {
	switch reason {
	case NotAskedAgain:
		return "to ask for a review", f.Link
	case Stalled:
		return "to run them again", f.Link
	case Stuck, HiddenCheck:
		return "to see why", f.Link
	case Stacked:
		return "see to " + f.belowName() + " first, which none of your agents has", ""
	case BaseEnded:
		if f.Open.IsInStack { // the server refuses to change the base of a layer
			return "to see its stack", f.Link
		}
		return "to change its base to " + quote.Name(f.Open.Below.Into), f.Link
	}
	return "", ""
}

// stepToAgent returns the next step that puts the agent to work.
func (f Facts) stepToAgent() (advice, command string) {
	switch own := f.Session; {
	case own.HasNoHooks:
		return "to let mail reach it again", "tundish init " + own.Host
	case !own.IsClosed && own.CannotWake:
		return "type a prompt in " + own.Terminal + "; its mail comes with that", ""
	case !own.IsClosed:
		return guideAdvice + ": type a prompt in " + own.Terminal, ""
	case own.Folder == "":
		return "its folder is gone; to see the " + f.forge().Pull, f.Link
	case own.ResumeCommand == "":
		return "start " + own.Host + " on that branch in " + own.Folder, ""
	default:
		return "resume it, and type a prompt", own.ResumeCommand
	}
}

const guideAdvice = "tell it how to go on"

// AdviceByMail returns the advice without the agent's terminal, if a message would do as well, or else "".
func (w Wait) AdviceByMail() string {
	if strings.HasPrefix(w.Advice, guideAdvice) {
		return guideAdvice
	}
	return ""
}

// Remedy returns the advice with its command, or "" if there is none.
func (w Wait) Remedy() string {
	if w.Command == "" {
		return w.Advice
	}
	return w.Advice + ": " + w.Command
}

// IsLink reports whether Command is the address of a page.
func (w Wait) IsLink() bool {
	return strings.HasPrefix(w.Command, "https://") || strings.HasPrefix(w.Command, "http://")
}
