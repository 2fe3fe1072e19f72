package waiting

import "github.com/tundish-go/tundish/internal/domain/quote"

// ForMerge returns what the last merge of a branch waits for. That is never an agent, which would have to
// push to the base (SEE-4.13). [For] returns the same wait, unless the branch has new work.
func ForMerge(f Facts) Wait {
	merge, base := f.Merge, quote.Name(f.Merge.Base)
	w := Wait{For: User, Since: merge.Since, Commit: merge.Commit, Label: "merged", Link: f.MergeLink}
	switch {
	case len(merge.Failed) > 0:
		w.Reason, w.Why = BrokeBase, base+" has failed since its merge ("+listOf(merge.Failed)+")"
		w.Since = merge.At
		w.Advice, w.Excerpt, w.Notice.Group = "if it is the cause, fix or revert it", merge.Excerpt, f.redBaseGroup(merge.Base, merge.Failed)
	case len(merge.Waiting) > 0:
		w.Reason, w.Why, w.Advice = NeedsApproval, "a person must approve "+listOf(merge.Waiting)+" on "+base, "to approve it"
	case merge.UnreadSince != 0:
		w.Reason, w.Why, w.Advice = ChecksUnseen, "tundish cannot read the checks of its merge on "+base, "to see them"
		if !merge.IsStuck {
			w.For, w.Advice = Unknown, ""
		}
	case len(merge.Running) == 0:
		return Wait{For: Nothing}
	case merge.IsStuck || f.isGivenUp():
		w.Reason, w.Why, w.Advice = Stuck, f.stuckWords(listOf(merge.Running)+" on "+base, merge.Since), "to see why"
	default:
		w.For, w.Reason, w.Why = Checks, Running, "the checks of its merge are running on "+base
	}

	w.Text = f.pullSubject(merge.Pull, merge.Title, "") + ": " + w.Why
	w.Entry, w.IsUnderWay = f.entryOf(w.Text, merge.Title), f.isUnderWay(w)
	if w.For == User {
		w.IsListed, w.Notifies, w.Command = true, true, w.Link
		w.Notice.Topic, w.Notice.Occasion = string(w.Reason), w.Commit
	}
	return w
}
