package session

import (
	"cmp"
	"context"
	"slices"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/session/git"
)

// maxSettled is how many of the user's open messages a prompt looks at.
const maxSettled = 200

// settleQuestions acks the session's messages to its user, if the user has just typed in it. A question
// that blocks its sender stays listed despite the ack (SEE-7.4). After an error, the messages stay open
// until the next prompt, and the hook still has half of its time to deliver mail.
func (r *Registry) settleQuestions(ctx context.Context, in *app.Inbox, d *Delivery, s *Record) {
	isUsersPrompt := d.Input.Typed && !d.Input.Relayed && !d.Input.Subagent && !d.Event.Continues
	if !isUsersPrompt || s.HasScheduledPrompts || s.Headless || s.Key == "" {
		return
	}
	ctx, cancel := git.HalfTime(ctx)
	defer cancel()
	person := r.Person()
	for _, name := range slices.Compact([]string{person, cmp.Or(d.NotifiedName, person)}) {
		open, _, _ := in.OpenMail(ctx, app.OpenMail{To: name, Limit: maxSettled})
		var settled []int64
		for _, letter := range open {
			if s.IsSettledByPrompt(letter.Message, letter.At) {
				settled = append(settled, letter.ID)
			}
		}
		if len(settled) > 0 && !r.mayShareName(s) {
			mailbox, _ := inbox.Mailbox(name) // it has messages
			_, _ = in.AckMany(ctx, app.AckMany{Items: settled, Subscriber: name, Subscription: mailbox, Note: "the user has typed in " + s.Name})
		}
	}
}

// mayShareName reports whether another session may send under the name of this one.
func (r *Registry) mayShareName(s *Record) bool {
	isNamesake := func(other *Record) bool { return other.Name == s.Name && other.Key != s.Key }
	return !s.HasOwnName() && (r.Server || r.AnyLiving(isNamesake))
}
