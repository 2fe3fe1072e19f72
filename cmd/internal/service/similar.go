package service

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
)

// LikelyRecipients returns, for each name that nobody has ever used, the agent that was probably meant. It has
// "" for a name that is in use, or that no agent's name is similar to (MSG-6.5).
func (s *Service) LikelyRecipients(ctx context.Context, names []string) ([]string, error) {
	agents, err := s.Roster(ctx)
	if err != nil {
		return nil, err
	}
	var known []string
	for _, a := range agents {
		if !a.IsUnknown() {
			known = append(known, a.Name)
		}
	}
	likely := make([]string, len(names))
	for i, name := range names {
		if isInUse := slices.Contains(known, name) || name == s.Sessions.Person() || s.Sessions.IsRoleShared(name); !isInUse {
			likely[i] = similarAgent(name, known)
		}
	}
	return likely, nil
}

// knownNamesOnce returns a function that lists the names under which somebody reads mail. Only its first call reads
// the inbox, because a message may have thousands of unknown recipients.
func (s *Service) knownNamesOnce(ctx context.Context) func() []string {
	return sync.OnceValue(func() []string {
		all, _ := ReadDirectory(ctx, s.Inbox) // after an error, no name is suggested
		return all.knownNames()
	})
}

// knownNames returns the subscribers that have received an item, or have a subscription that no message has
// created, sorted.
func (d Directory) knownNames() (names []string) {
	subscriptions := make(map[string]inbox.Subscription, len(d.Subscriptions))
	for _, sub := range d.Subscriptions {
		subscriptions[sub.Name] = sub
	}

	for _, binding := range d.Bindings {
		sub, isListed := subscriptions[binding.Subscription]
		bound := inbox.BoundSubscription{Subscription: sub, Binding: binding}
		mayBeTypo := bound.ByMessage() && binding.LastPull == 0
		if isListed && !mayBeTypo {
			names = append(names, binding.Subscriber)
		}
	}

	slices.Sort(names)
	return slices.Compact(names)
}

func similarAgent(name string, known []string) string {
	if i := slices.IndexFunc(known, func(n string) bool { return slices.Contains(strings.Split(n, "."), name) }); i >= 0 {
		return known[i] // only the folder or the host of a session was given
	}
	return domain.Similar(name, known)
}

// unknownRecipientNote returns a note if nobody has ever read mail under the recipient's name. That
// name may be mistyped, so the note suggests a similar one (MSG-6).
func unknownRecipientNote(sent app.Sent, known []string) []string {
	if !sent.Unknown {
		return nil
	}
	line := fmt.Sprintf("nobody has read mail as %s yet; the message waits", sent.To)
	if name := similarAgent(sent.To, known); name != "" {
		line += ". Did you mean " + name + "?"
	}
	return []string{line}
}

// mistypedQueueNote returns a note if no subscription reads the queue, but one reads a queue with a
// similar name (MSG-6).
func mistypedQueueNote(queue string, subscribed []string) []string {
	if slices.Contains(subscribed, queue) {
		return nil
	}
	subscribed = slices.DeleteFunc(subscribed, func(name string) bool { return inbox.MailboxOwner(name) != "" })
	name := domain.Similar(queue, subscribed)
	if name == "" {
		return nil
	}
	return []string{fmt.Sprintf("no subscription reads the queue %s, but one reads %s", queue, name)}
}
