package web

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"net/http"
	"slices"
	"strings"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/host"
	"github.com/tundish-go/tundish/cmd/internal/service"
	"github.com/tundish-go/tundish/cmd/internal/session"
	"github.com/tundish-go/tundish/domain/inbox"
)

// agentData is what the page of an agent shows.
type agentData struct {
	agentRow
	app.Thread
	All           bool   // the thread has the agent's messages with everybody, not only with the person
	Before        int64  // the thread ends before this item; 0 for the newest page
	Field         *field // nil if the person cannot write to the agent
	Known         bool   // the inbox or a session knows the name
	Subscriptions []agentQueue
	Held          []inbox.Lease    // the agent's leases
	Others        []repository     // all agents, for the list beside the conversation
	Forges        map[int64]string // by the id of each news item in the thread, the title of its forge
	History       historyData
	Next          string // the output of the agent's next pull, if Asked
	Asked         bool   // the user has requested Next
}

// agentQueue is a subscription of an agent.
type agentQueue struct {
	Subscription, Queue string
	app.Lag
	service.Bound
}

func (s *server) fillAgent(r *http.Request, p *page) error {
	name := r.FormValue("name")
	if err := inbox.CheckSubscriber(name); err != nil {
		return err
	}

	p.Title, p.NavEntry = name, "agents"
	state, err := s.loadSnapshot(r.Context(), p)
	if err != nil {
		return err
	}
	blocking, err := s.BlockingQuestions(r.Context())
	if err != nil {
		return err
	}

	data := &agentData{Asked: r.FormValue("next") != "", All: r.FormValue("with") == "all" || name == s.Person, Before: queryInt(r, "before")}
	p.Data = data
	data.describe(name, state, blocking)
	data.Others, _ = s.repositories(state, blocking)
	addFields(data.Others, p, name)
	if data.History, err = s.readHistory(r.Context(), service.HistoryQuery{Agent: name, Limit: recentEvents}); err != nil {
		return err
	}
	data.History.IsUnknown = !data.Known && !p.IsStarting
	if err := s.readThread(r, data); err != nil {
		return err
	}

	if p.canWriteTo(name) {
		if data.Field, err = s.fieldFor(r, *p, name); err != nil {
			return err
		}
	}

	if data.Asked {
		var text bytes.Buffer
		_, err = s.Inbox.Peek(r.Context(), app.Pull{Due: true, Subscriber: name, MaxBytes: host.MaxTextBytes, Program: s.Command()}, &text)
		data.Next = text.String()
	}
	return err
}

func (d *agentData) describe(name string, state *snapshot, blocking []app.Letter) {
	agent := service.Agent{Agent: app.Agent{Name: name}}
	if at := slices.IndexFunc(state.Status.Agents, func(a service.Agent) bool { return a.Name == name }); at >= 0 {
		agent, d.Known = state.Status.Agents[at], true
	}
	d.agentRow = state.row(agent, blocking)
	d.Said = state.LastWords[name]

	for _, sub := range state.Subscriptions {
		for _, lag := range sub.Subscribers {
			if lag.Subscriber == name {
				d.Subscriptions = append(d.Subscriptions, agentQueue{sub.Subscription, sub.Queue, lag, state.Bounds.Of(sub.Subscription, name)})
			}
		}
		for _, lease := range sub.Leases {
			if lease.Owner == name && len(d.Held) < maxRows {
				d.Held = append(d.Held, lease)
			}
		}
	}
}

// readThread reads the agent's messages with the person. If there are none, it reads those with
// everybody (WEB-9).
func (s *server) readThread(r *http.Request, d *agentData) (err error) {
	from := queryInt(r, "from")
	if !d.All {
		d.Thread, err = s.readConversation(r.Context(), app.Conversation{Who: d.Name, With: s.Person, Before: d.Before}, from)
		isEmpty := err == nil && len(d.Letters) == 0 && d.Older == 0
		d.All = isEmpty && r.FormValue("with") == ""
	}
	if d.All {
		d.Thread, err = s.readConversation(r.Context(), app.Conversation{Who: d.Name, Before: d.Before}, from)
	}
	for i, l := range d.Letters {
		d.Letters[i].Blocks = slices.ContainsFunc(d.Waits, func(q app.Letter) bool { return q.ID == l.ID })
	}
	if err != nil {
		return err
	}
	return s.addNews(r.Context(), d)
}

// maxThreadPages limits how far a conversation reaches back on one page.
const maxThreadPages = 100

// readConversation reads one page of a conversation. Unless from is 0, it adds the older messages back to that
// item, so that a live update covers all that the user has loaded (WEB-9.6).
func (s *server) readConversation(ctx context.Context, request app.Conversation, from int64) (app.Thread, error) {
	request.Limit = pageMessages
	thread, err := s.Inbox.Conversation(ctx, request)
	if err != nil {
		return app.Thread{}, err
	}

	for pages := 1; from != 0 && thread.Older > from && pages < maxThreadPages; pages++ {
		request.Before = thread.Older
		older, err := s.Inbox.Conversation(ctx, request)
		if err != nil {
			return app.Thread{}, err
		}

		wanted := slices.DeleteFunc(slices.Clone(older.Letters), func(l app.Letter) bool { return l.ID < from })
		thread = app.Thread{Letters: append(wanted, thread.Letters...), Older: older.Older}
		if len(wanted) < len(older.Letters) {
			thread.Older = from
		}
	}
	return thread, nil
}

// addNews adds the poller's items about the agent's branches, such as failed builds, to the
// conversation. They appear as messages without a sender or a recipient. The branches of a closed
// session are taken from the agent's history (WEB-9).
func (s *server) addNews(ctx context.Context, d *agentData) error {
	own := s.branchesOf(d)
	d.Forges = map[int64]string{}
	for _, key := range d.newsKeys(d.History.branches()) {
		page, err := s.Inbox.Browse(ctx, app.Browse{Queue: inbox.WatchQueue, Find: key, Before: d.Before, Limit: maxBranches})
		if err != nil {
			return err
		}

		for _, item := range page.Items {
			var news struct{ Host, Text string }
			isOnPage := item.ID >= d.Older
			isAboutBranch := item.Key != nil && strings.EqualFold(*item.Key, key)
			if isOnPage && isAboutBranch && json.Unmarshal(item.Payload, &news) == nil && !isOnOtherServer(own, key, news.Host) {
				d.Letters = append(d.Letters, app.Letter{ID: item.ID, At: item.CreatedAt, Message: inbox.Message{Text: news.Text}})
				d.Forges[item.ID] = s.Builds.Servers().Server(news.Host).Title
			}
		}
	}

	slices.SortFunc(d.Letters, func(a, b app.Letter) int { return cmp.Compare(a.ID, b.ID) })
	return nil
}

// branchesOf returns the branches of the agent's open sessions, or else the one that its last session
// had checked out. Unlike those in the history, they name their servers.
func (s *server) branchesOf(d *agentData) (branches []session.Upstream) {
	for _, one := range d.Sessions {
		branches = append(append(branches, one.Upstream), one.Pushed...)
	}
	if last, ok := s.Sessions.LastBranch(d.Name); ok && d.Closed() {
		branches = append(branches, last)
	}
	return branches
}

// isOnOtherServer reports whether some of the branches have this item key, but none of those is on
// the named server. News from that server is then about somebody else's branch (SES-9.14).
func isOnOtherServer(branches []session.Upstream, key, server string) bool {
	withKey := slices.DeleteFunc(slices.Clone(branches), func(branch session.Upstream) bool { return !strings.EqualFold(newsKey(branch), key) })
	return len(withKey) > 0 && !slices.ContainsFunc(withKey, func(branch session.Upstream) bool { return branch.MayBeOn(server) })
}

// OnlyQuestion returns the id of the question to a person that blocks the agent, or 0 if there are none or several.
func (d *agentData) OnlyQuestion(person string) int64 {
	if waiting := questionsBetween(d.Waits, d.Name, person); len(waiting) == 1 {
		return waiting[0].ID
	}
	return 0
}

// fieldFor returns the text field below a conversation. It answers only a message that the request names: a link does
// that with the parameter "re", and a live update with the field's key in "draft" (WEB-9.2).
func (s *server) fieldFor(r *http.Request, p page, agent string) (*field, error) {
	key := draftKey{agent: agent, message: queryInt(r, "re")}
	if r.Form.Has("draft") {
		key = parseDraftKey(r.FormValue("draft"))
	}
	if key.agent != agent || key.message == 0 {
		return p.WriteTo(agent), nil
	}

	l, err := s.readDraftsMessage(r.Context(), key)
	switch {
	case err != nil:
		return nil, err
	case l.ID == 0:
		return new(p.answerToRemoved(key)), nil
	case l.From != agent:
		return p.WriteTo(agent), nil
	}
	return new(p.AnswerWithGist(l)), nil
}
