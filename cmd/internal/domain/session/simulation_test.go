package session

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/test/short"
)

// A thousand months of sessions that start, resume, clear, switch, commit and are killed, with
// pushes by sessions, scripts and the user, waiters that time out, usage limits, restores and holidays.
// Rules: SES-4.1, SES-4.2, SES-4.5, SES-8.3, SES-8.4, SES-9.1, SES-9.8, SES-9.9, WAKE-4.1, WAKE-10.1
func TestAThousandMonthsKeepAllPromises(t *testing.T) {
	short.Skip(t)
	var halves sync.WaitGroup
	for half := range uint64(2) {
		halves.Go(func() {
			for seed := half; seed < 1000 && !t.Failed(); seed += 2 {
				if err := newWorld(realRules(), seed).month(); err != nil {
					t.Errorf("month %d: %v", seed, err)
				}
			}
		})
	}
	halves.Wait()
}

func TestTheSimulationFindsFaultyRules(t *testing.T) {
	firstFree, oldestStays, forgetful := realRules(), realRules(), realRules()
	firstFree.enter = func(d *KnownSessions, a Arrival) *Session {
		a.Last = nil
		return d.Enter(a)
	}
	oldestStays.stays = func(r ExistingWaiter) bool { return r.SameConversation }
	forgetful.forgets = func(_ *KnownSessions, _ string, a Absence) bool { return a.For > Week }
	onlyCalls := realRules()
	onlyCalls.evidence = func(work *Work, pushed Moment, _ map[string]Sighting) Evidence {
		return work.EvidenceFor(pushed, map[string]Sighting{"app": {}, "tree": {}})
	}
	for want, faulty := range map[string]rules{
		"is free": firstFree, "has no waiter": oldestStays, "has lost its subscription": forgetful, "belongs to": onlyCalls,
	} {
		var err error
		for seed := uint64(0); seed < 50 && err == nil; seed++ {
			err = newWorld(faulty, seed).month()
		}
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("found %v, want %q", err, want)
		}
	}
}

func (w *world) month() error {
	subscribed := map[string]bool{}
	for end := w.now.Add(30 * 24 * time.Hour); w.now.Before(end) && w.fault == nil; {
		w.now = w.now.Add(time.Second + time.Duration(w.random.Int64N(int64(4*time.Hour))))
		switch step := w.random.IntN(100); {
		case step == 0:
			w.holiday()
		case step == 1:
			w.restore()
			subscribed = maps.Clone(w.inbox.subscribed)
		case step < 4:
			w.saved = w.inbox.clone()
		case step < 14 && len(w.hosts) < 5, len(w.hosts) == 0:
			w.start()
		case step < 30:
			w.news(branch(w.random.IntN(4)))
		default:
			h := w.hosts[w.random.IntN(len(w.hosts))]
			if w.work(h); step < 34 {
				w.inbox.subscribed[h.Name], subscribed[h.Name] = true, true
			}
		}
		w.verify(subscribed)
	}
	return w.fault
}

// conversation returns a new one, or one that no host shows.
func (w *world) conversation(resumed bool) string {
	if n := len(w.conversations); resumed && n > 0 {
		old := w.conversations[n-1-w.random.IntN(min(n, 6))]
		if !slices.ContainsFunc(w.hosts, func(h *host) bool { return h.Conversation == old }) {
			return old
		}
	}
	w.conversations = append(w.conversations, fmt.Sprint("c", len(w.conversations)))
	return w.conversations[len(w.conversations)-1]
}

func (w *world) start() {
	w.serial++
	h := &host{Session: &Session{Key: fmt.Sprint("claude-code-", w.serial), Process: w.serial, Folder: []string{"app", "tree"}[w.random.IntN(2)]}}
	w.show(h, w.conversation(w.random.IntN(2) == 0))
	w.hosts = append(w.hosts, h)
}

// end ends a host. After a kill, the next step that reconciles finds out.
func (w *world) end(h *host, killed bool) {
	h.Ended, w.hosts = true, slices.DeleteFunc(w.hosts, func(other *host) bool { return other == h })
	if maps.DeleteFunc(w.pushed, func(_ Upstream, pusher *host) bool { return pusher == h }); !killed {
		w.reconcile()
	}
}

func (w *world) holiday() {
	for len(w.hosts) > 0 {
		w.end(w.hosts[0], false)
	}
	w.now = w.now.Add(Week + time.Hour)
}

func (w *world) restore() {
	w.inbox = w.saved.clone()
	for name := range w.inbox.suspended {
		w.inbox.suspended[name], w.inbox.routes[name] = true, nil
	}
	for _, s := range w.desk.Open {
		s.Rebind = true
	}
	w.reconcile()
}

func (w *world) work(h *host) {
	switch step := w.random.IntN(20); step {
	case 0, 1:
		w.end(h, step == 0)
	case 2, 3: // /clear and /resume
		w.show(h, w.conversation(step == 3))
	case 4:
		w.branches[h.Folder] = branch(w.random.IntN(4))
		for _, s := range w.desk.Open {
			s.Moved = s.Folder == h.Folder
		}
		w.desk.CheckOut(h.Session, h.Recipes, Checkout{Upstream: w.branches[h.Folder]})
		w.turn(h)
	case 5, 6, 7:
		w.commitAndPush(h, branch(w.random.IntN(4)))
	case 8:
		w.turn(h)
		h.reset = w.now.Add(5 * time.Hour)
	case 9, 10, 11, 12:
		w.mail[h.Name]++
	default:
		w.turn(h)
	}
}

// news publishes a failure. It is for the session that has pushed the branch, or else for one that
// has it checked out.
func (w *world) news(b Upstream) {
	w.serial++
	item := inbox.Item{ID: int64(w.serial), Queue: inbox.WatchQueue, CreatedAt: w.now.Unix()}
	item.Payload = fmt.Appendf(nil, `{"kind":"failed","repo":%q,"branch":%q}`, b.Repo, b.Branch)
	for _, h := range w.hosts {
		h.Pushes.NoteItem(item, w.now.Unix())
	}
	w.reconcile()
	var leaders []*host
	route, onIt := routeOf(b), false
	for _, h := range w.hosts {
		onIt = onIt || w.branches[h.Folder] == b
		if slices.Contains(w.inbox.routes[h.Name], route.Name) {
			w.demand(w.pushed[b] == nil || w.pushed[b] == h, "%s reads the news of a branch that another has pushed", h.Name)
			if w.offer(h, route) != OtherLeads {
				leaders = append(leaders, h)
			}
		}
	}
	w.demand(len(leaders) == 1 || len(leaders) == 0 && !onIt && w.pushed[b] == nil, "%d sessions lead %s", len(leaders), b.Branch)
	for _, h := range leaders {
		if h.waiter.IsZero() {
			w.turn(h)
		}
	}
}

func (w *world) verify(subscribed map[string]bool) {
	open := map[string]bool{}
	for _, h := range w.hosts {
		w.demand(!open[h.Name], "two sessions are called %s", h.Name)
		w.demand(!w.inbox.suspended[h.Name] && slices.Equal(w.inbox.routes[h.Name], slices.Sorted(slices.Values(h.BranchSubscriptions))), "the bindings of %s differ from its record", h.Name)
		if open[h.Name] = true; w.mail[h.Name] > 0 && w.offer(h, inbox.Subscription{Name: "mail:" + h.Name}) == "" {
			w.turn(h)
		}
	}
	for _, s := range w.desk.Open { // a killed one may not have been noticed yet
		open[s.Name] = true
	}
	for name, suspended := range w.inbox.suspended {
		w.demand(open[name] || suspended && len(w.inbox.routes[name]) == 0, "the closed session %s holds back items", name)
	}
	for name := range subscribed {
		w.demand(w.inbox.subscribed[name], "%s has lost its subscription", name)
	}
}
