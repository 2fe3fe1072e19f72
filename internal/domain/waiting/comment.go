package waiting

import "cmp"

// withUnreadComment puts a comment that no agent will read before the advice, so that the user is not led
// to merge over an objection. An agent that the user is told to resume gets the comment as mail (SEE-4.9).
func (f Facts) withUnreadComment(w Wait) Wait {
	comment := f.Open.LastComment
	isUnread := f.Session.IsClosed && comment.At > f.Session.ActiveAt
	if !isUnread || w.hasPassedToUser() || f.isForeign(w.Reason) {
		return w
	}
	w.Advice = listOf([]string{comment.By}) + " has commented since " + f.Session.Name + " quit; " + cmp.Or(w.Advice, "to read that")
	w.Command = cmp.Or(w.Command, f.Link)
	return w
}
