package verdict

import "github.com/tundish-go/tundish/domain/quote"

// OnOtherBranch is the LeftOut.Why of a run of the same commit elsewhere.
const OnOtherBranch = "it ran for another branch or fork"

// Replaced is the LeftOut.Why of a failure that no longer stands.
const Replaced = "a later run of the same commit has replaced it"

// LeftOut is a run of a commit that changes neither the verdict nor any mail (WATCH-5.14).
type LeftOut struct {
	Name  string `json:"name"`
	IsRed bool   `json:"red,omitempty"`
	Why   string `json:"why"` // a clause
}

// WhyLeftOut returns the LeftOut.Why of a run that [Counting] does not count. event is the forge's word for its trigger.
func (o Origin) WhyLeftOut(event string) string {
	switch {
	case o.Trigger == FollowUp:
		return "it follows no run that counts"
	case o.Trigger == Unrelated, o.Actor == "":
		return "the event " + quote.Phrase(event) + " started it, and not the push"
	}
	return quote.Name(o.Actor) + " started it (" + quote.Name(event) + "), and not you or the pusher"
}

// ReplacedFailures returns the indexes of the failed runs of which [Standing] lets no failure stand.
func ReplacedFailures(runs []Run) (replaced []int) {
	lead, standing := Standing(runs)
	stands := map[int]bool{lead: true}
	for _, at := range standing {
		if runs[at.Run].Jobs[at.Job].Outcome == HasFailed {
			stands[at.Run] = true
		}
	}
	for i, run := range runs {
		if run.Outcome == HasFailed && !stands[i] {
			replaced = append(replaced, i)
		}
	}
	return replaced
}
