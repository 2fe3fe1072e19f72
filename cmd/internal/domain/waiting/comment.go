package waiting

import "cmp"

// withUnreadComment mentions a comment that no agent will read, so that the user is not led to merge over
// an objection. If the agent's turn has passed to the user, there is more pressing news (SEE-4.9).
func (f Facts) withUnreadComment(w Wait) Wait {
	comment := f.Open.LastComment
	isUnread := f.Session.IsClosed && comment.At > f.Session.ActiveAt
	if !isUnread || w.hasPassedToUser() || f.isForeign(w.Reason) {
		return w
	}
	news := listOf([]string{comment.By}) + " has commented since " + f.Session.Name + " last worked"
	if w.IsListed {
		w.Text += "; " + news
	} else { // a row shows only the advice
		w.Advice, w.Command = news+"; "+cmp.Or(w.Advice, "to read that"), cmp.Or(w.Command, f.Link)
	}
	return w
}
