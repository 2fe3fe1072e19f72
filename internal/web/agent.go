package web

import (
	"bytes"
	"net/http"
	"slices"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/service"
)

// agentData is what the page of an agent shows.
type agentData struct {
	service.Agent
	Known         bool
	HasMailbox    bool
	Subscriptions []agentQueue
	Held          []inbox.Lease
	Conversations []conversation
	Next          string // what the agent reads next, if somebody asked for it
	Asked         bool
}

// agentQueue is a subscription of an agent.
type agentQueue struct {
	Subscription, Queue string
	app.Lag
}

// conversation has the messages between an agent and another one.
type conversation struct {
	With    string
	Letters []app.Letter
}

func (s *server) agent(r *http.Request, p *page) error {
	name := r.URL.Query().Get("name")
	if err := inbox.CheckSubscriber(name); err != nil {
		return err
	}
	p.Title, p.Part = name, "agents"
	state, err := s.current(r.Context(), p)
	if err != nil {
		return err
	}
	data := &agentData{Agent: service.Agent{Agent: app.Agent{Name: name}}, Asked: r.URL.Query().Get("next") != ""}
	_, noMailbox := inbox.Mailbox(name)
	data.HasMailbox = noMailbox == nil
	if at := slices.IndexFunc(state.Status.Agents, func(a service.Agent) bool { return a.Name == name }); at >= 0 {
		data.Agent, data.Known = state.Status.Agents[at], true
	}
	for _, sub := range state.Subscriptions {
		for _, lag := range sub.Subscribers {
			if lag.Subscriber == name {
				data.Subscriptions = append(data.Subscriptions, agentQueue{sub.Subscription, sub.Queue, lag})
			}
		}
		for _, lease := range sub.Leases {
			if lease.Owner == name && len(data.Held) < maxRows {
				data.Held = append(data.Held, lease)
			}
		}
	}
	letters, err := s.Inbox.Letters(r.Context(), name, s.Person)
	if err != nil {
		return err
	}
	data.Conversations = conversations(name, s.Person, letters)
	if data.Asked {
		var text bytes.Buffer
		if _, err := s.Inbox.Peek(r.Context(), app.Pull{Due: true, Subscriber: name, Program: s.Command()}, &text); err != nil {
			return err
		}
		data.Next = text.String()
	}
	p.Data = data
	return nil
}

// conversations groups the messages of an agent, that with first before the newest others.
func conversations(name, first string, letters []app.Letter) []conversation {
	var all []conversation
	for _, l := range slices.Backward(letters) {
		with := l.From
		if with == name {
			with = l.To
		}
		at := slices.IndexFunc(all, func(c conversation) bool { return c.With == with })
		if at < 0 {
			at, all = len(all), append(all, conversation{With: with})
		}
		all[at].Letters = append(all[at].Letters, l)
	}
	for _, c := range all {
		slices.Reverse(c.Letters)
	}
	slices.SortStableFunc(all, func(a, b conversation) int {
		switch first {
		case a.With:
			return -1
		case b.With:
			return 1
		}
		return 0
	})
	return all
}
