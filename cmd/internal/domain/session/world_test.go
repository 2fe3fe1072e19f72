package session

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/tundish-go/tundish/domain/inbox"
)

// hookLimit is when the simulated host ends a waiter, as hooks of earlier releases have it.
const hookLimit = 24 * time.Hour

// rules are those that a test may replace by a faulty one.
type rules struct {
	enter    func(*KnownSessions, Arrival) *Session
	stays    func(ExistingWaiter) bool
	forgets  func(*KnownSessions, string, Absence) bool
	evidence func(*Work, Moment, map[string]Sighting) Evidence
}

func realRules() rules {
	return rules{(*KnownSessions).Enter, ExistingWaiter.Stays, (*KnownSessions).ShouldForget, (*Work).EvidenceFor}
}

// host is a process that shows a session, with what really happens to it.
type host struct {
	*Session
	waiter   time.Time // when the one that waits now was started
	lastHook time.Time
	reset    time.Time // of its usage limit
	woken    []int64
	work     Work
}

// store is what the inbox holds for sessions.
type store struct {
	routes     map[string][]string // by name
	suspended  map[string]bool
	subscribed map[string]bool // to something besides the mailbox
}

func (s store) clone() store {
	return store{maps.Clone(s.routes), maps.Clone(s.suspended), maps.Clone(s.subscribed)}
}

// world does what cmd/internal/session does with the answers of the rules, without files or processes.
type world struct {
	rules
	random *rand.Rand
	now    time.Time
	serial int

	desk         KnownSessions
	closed, past map[string]Session // by name, and by conversation
	inbox, saved store

	hosts         []*host
	branches      map[string]Upstream // checked out, by folder
	conversations []string
	named         map[string]string  // what each conversation was last called
	pushed        map[Upstream]*host // who must hear of a branch
	mail          map[string]int     // unread, by name
	fault         error              // the first broken promise
}

func newWorld(r rules, seed uint64) *world {
	w := &world{
		rules: r, random: rand.New(rand.NewPCG(seed, 35)), now: time.Unix(1_800_000_000, 0),
		closed: map[string]Session{}, past: map[string]Session{}, inbox: store{map[string][]string{}, map[string]bool{}, map[string]bool{}},
		branches: map[string]Upstream{"app": branch(0), "tree": branch(1)}, named: map[string]string{},
		pushed: map[Upstream]*host{}, mail: map[string]int{},
	}
	w.saved = w.inbox.clone()
	return w
}

func branch(n int) Upstream {
	return Upstream{Server: "github.com", Repo: "me/app", Branch: fmt.Sprint("b", n)}
}

func routeOf(b Upstream) inbox.Subscription {
	return inbox.Route("ann", inbox.WatchQueue, b.Repo, b.Branch, inbox.DefaultRules(inbox.WatchQueue))
}

func (w *world) demand(ok bool, format string, args ...any) {
	if !ok && w.fault == nil {
		w.fault = fmt.Errorf(format, args...)
	}
}

func (w *world) reconcile() {
	slices.SortStableFunc(w.desk.Open, func(a, b *Session) int { return int(min(max(b.WorkedAt-a.WorkedAt, -1), 1)) })
	plan := w.desk.Reconcile("ann")
	for _, name := range plan.Suspend {
		w.inbox.suspended[name], w.inbox.routes[name] = true, nil
	}
	for _, b := range plan.Bind {
		routes := slices.DeleteFunc(slices.Clone(w.inbox.routes[b.Name]), func(route string) bool { return !slices.Contains(b.Keep, route) })
		for _, route := range b.Join {
			routes = append(routes, route.Name("ann"))
		}
		slices.Sort(routes)
		w.inbox.suspended[b.Name], w.inbox.routes[b.Name] = false, routes
	}
	for _, s := range plan.Close {
		s.WorkedAt = w.now.UnixMicro()
		w.closed[s.Name], w.past[s.Conversation] = *s, *s
		maps.DeleteFunc(w.pushed, func(_ Upstream, h *host) bool { return h.Session == s })
	}
}

// tidy runs before a session enters, when its name is not in use yet.
func (w *world) tidy() {
	for name, s := range w.closed {
		if w.forgets(&w.desk, name, Absence{For: w.now.Sub(time.UnixMicro(s.WorkedAt)), FolderExists: true}) {
			delete(w.inbox.subscribed, name)
		}
	}
}

// show lets a host, which may be new, show a conversation.
func (w *world) show(h *host, conversation string) {
	a := Arrival{Session: Session{Key: h.Key, Host: "claude-code", Role: "claude-code", Process: h.Process, Folder: h.Folder, Conversation: conversation}}
	a.Stem, a.Short, a.Now = h.Folder, "claude", w.now.UnixMicro()
	if last, ok := w.past[conversation]; ok {
		a.Last = &last
	}
	before, left := h.Session, *h.Session
	last := w.named[conversation]
	free := last != "" && !slices.ContainsFunc(w.hosts, func(other *host) bool { return other.Name == last })
	w.tidy()
	if h.Session = w.enter(&w.desk, a); h.Session == before && left.Conversation != conversation {
		left.Pushes = Pushes{}
		w.past[left.Conversation] = left
	}
	w.demand(!free || h.Name == last, "a resumed conversation is %s, although %s is free", h.Name, last)
	w.demand(last != "" || left.Name == "" || h.Name == left.Name, "%s became %s with /clear", left.Name, h.Name)
	maps.DeleteFunc(w.pushed, func(_ Upstream, pusher *host) bool { return pusher == h && h.Session != before })
	w.named[conversation] = h.Name
	w.desk.CheckOut(h.Session, []string{inbox.WatchQueue}, Checkout{Upstream: w.branches[h.Folder]})
	w.reconcile()
	w.arm(h, false)
}

// arm runs the hook that starts a waiter.
func (w *world) arm(h *host, same bool) {
	if !w.waits(h) || !w.stays(ExistingWaiter{SameConversation: same, TimesOut: true}) {
		h.waiter = w.now
	}
	h.lastHook = w.now
}

func (w *world) waits(h *host) bool { return w.now.Sub(h.waiter) < hookLimit }

// turn runs the hooks of a turn, which deliver all mail.
func (w *world) turn(h *host) {
	h.WorkedAt, w.mail[h.Name] = w.now.UnixMicro(), 0
	h.Pushes.MarkRead(h.Branches(), w.now.Unix())
	w.reconcile()
	w.arm(h, true)
}

// offer asks whether an item wakes a session, and checks the reason against what is true.
func (w *world) offer(h *host, sub inbox.Subscription) Reason {
	waiter := Waiter{Runs: w.waits(h), Killed: !w.waits(h), Woken: h.woken, EagerRoutes: true}
	hold := WakeBlockerFor(Facts{Session: h.Session, Sessions: &w.desk, Now: w.now, Failure: Failure{Reset: h.reset}, Waiter: waiter}, sub)
	switch hold.Reason {
	case "":
		w.demand(!w.now.Before(h.reset), "%s is woken before its limit resets", h.Name)
		h.woken, h.waiter = append(h.woken[max(0, len(h.woken)-3):], w.now.UnixMilli()), time.Time{}
	case WaiterKilled:
		w.demand(w.now.Sub(h.lastHook) >= hookLimit, "%s has no waiter %s after its last turn", h.Name, w.now.Sub(h.lastHook))
	case UsageLimit:
		w.demand(w.now.Before(h.reset.Add(time.Minute)), "%s waits after the reset", h.Name)
	case OtherLeads:
		w.demand(sub.IsRoute(), "a message waits for %s", hold.Detail)
	case Batched:
		w.demand(hold.Until.Sub(w.now) <= inbox.WakePause*time.Millisecond, "urgent mail waits until %s", hold.Until)
	default:
		w.demand(false, "mail for the idle session %s waits: %s", h.Name, hold.Reason)
	}
	return hold.Reason
}
