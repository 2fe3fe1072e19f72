package app

import (
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// Pull describes a pull of a subscriber.
type Pull struct {
	Subscription string   // empty with Due
	Due          bool     // all subscriptions that are due (PULL-10)
	Only         []string // with Due: only these subscriptions; nil means all
	Subscriber   string
	// Also names more subscribers whose mail the pull delivers, such as a role that
	// the reader shares with others.
	Also []string
	// Wants reports whether a pull with Due delivers a subscription. Nil means all. It may
	// be called under the write lock, and must not wait.
	Wants    func(inbox.Subscription) bool `json:"-"`
	MaxBytes int                           // limit for the whole output; 0 means inbox.DefaultMaxBytes (PULL-9)
	// Limit is the most items of each subscription, where its rules allow more. 0 means that
	// only the rules count. It does not change what select latest delivers (RPC-3).
	Limit int64
	// ItemsOnly prints status lines only together with items. Other counts wait for the
	// next pull (HOOK-5).
	ItemsOnly bool
	// Program begins the commands that texts name. It has flags such as --db if the reader
	// needs them to find the same items. Empty means inbox.Program.
	Program string
	// MessagesOnly uses Program only in the texts of messages between agents.
	MessagesOnly bool
	// Form returns the output in another form than text. Nil means inbox.Plan.Output.
	// MaxBytes still limits the text. If Form fails, nothing is written or marked. It
	// may be called more than once.
	Form func(inbox.Plan) ([]byte, error) `json:"-"`
	// Whole gets each item of the output as it is stored, in order, before Form is called.
	// Nil means that the texts are enough.
	Whole func(inbox.Item) `json:"-"`
}

// Pulled is the result of a pull.
type Pulled struct {
	Delivered int64  // number of items in the output
	Skipped   []Skip // due subscriptions that could not be used
}

// Skip is a due subscription whose rules cannot be used, and the reason (PULL-10).
type Skip struct {
	Subscription string
	Reason       string
}

// maxRaces is how often a pull starts again because others have taken all its items.
const maxRaces = 10

// errRaced says that other subscribers have taken all items of the plan.
var errRaced = errors.New("app: other subscribers were faster")

// Pull prints the next batch to w and marks it as delivered. It writes the whole output
// with one Write, and calls w's Flush() error if there is one. Only then does it
// commit. If the output could not be written completely, the code is domain.Output, and
// nothing is marked. If there is nothing to print, nothing is written to w or to the
// store (PULL-13).
//
// The deadline of ctx limits the wait for the lock, the expressions and the writing. A
// pull that misses it does not commit (PULL-11). If w has SetWriteDeadline(time.Time)
// error, writing also ends after 500 ms. If such a Write still blocks a second later, Pull
// returns without it.
func (in *Inbox) Pull(ctx context.Context, p Pull, w io.Writer) (Pulled, error) {
	run, err := in.newPullRun(p)
	if err != nil {
		return Pulled{}, err
	}
	run.timer = newScanTimer(ctx, in.clock)
	for race := 1; ; race++ {
		plan, err := run.planSnapshot(ctx)
		if err != nil || plan.Empty() {
			return Pulled{Skipped: run.skipped}, err
		}
		delivered, err := run.deliver(ctx, plan, race, w)
		if !errors.Is(err, errRaced) {
			return Pulled{Delivered: delivered, Skipped: run.skipped}, err
		}
	}
}

// newPullRun checks the arguments of a pull.
func (in *Inbox) newPullRun(p Pull) (*pullRun, error) {
	if err := p.check(); err != nil {
		return nil, err
	}
	if p.MaxBytes == 0 {
		p.MaxBytes = inbox.DefaultMaxBytes
	}
	return &pullRun{in: in, pull: p, evaluators: map[string]*evaluator{}, releasesDue: true}, nil
}

// program begins the commands in the texts of a subscription.
func (p Pull) program(sub inbox.Subscription) string {
	if p.MessagesOnly && inbox.MailboxOwner(sub.Rules.Queue) == "" {
		return ""
	}
	return p.Program
}

func (p Pull) check() error {
	if err := inbox.CheckSubscriber(p.Subscriber); err != nil {
		return err
	}
	if p.Due != (p.Subscription == "") {
		return &domain.Error{Code: domain.Invalid, Text: "a pull needs either a subscription or due, not both"}
	}
	if p.MaxBytes != 0 && p.MaxBytes < inbox.MinMaxBytes {
		return &domain.Error{
			Code: domain.Invalid, Text: fmt.Sprintf("a budget of %d bytes is too small", p.MaxBytes),
			Remedy: fmt.Sprintf("give at least %d", inbox.MinMaxBytes),
		}
	}
	if !p.Due {
		return inbox.CheckSubscription(p.Subscription)
	}
	return nil
}

// pullRun is the state of a pull.
type pullRun struct {
	in              *Inbox
	pull            Pull
	now             int64
	evaluators      map[string]*evaluator // by subscription
	timer           scanTimer
	skipped         []Skip
	contentID       any  // identifies the database content that the results belong to
	snapshotVersion any  // the database version that planSnapshot made the plan from
	more            bool // the last plan does not have all unread items
	wakingOnly      bool // see WatchWaking; such a plan is never stored

	render  func(inbox.Item) string // replaces templates and the default form; optional
	claimed claimedItems            // what is known before the scan of the only subscription; optional
	fair    *retryFairness          // replaces the order of PULL-1.4; optional

	releasesDue bool     // due messages become items; otherwise they are ignored
	checkDue    bool     // check for due messages first
	dueQueues   []string // queues in which the last plan has found due messages
}

// planSnapshot makes a plan from a snapshot, without a lock. If it finds due messages,
// it first turns them into items, once (TIME-1).
func (p *pullRun) planSnapshot(ctx context.Context) (inbox.Plan, error) {
	p.checkDue, p.dueQueues = p.releasesDue, nil
	plan, err := p.planOnce(ctx)
	if err == nil && len(p.dueQueues) > 0 {
		p.checkDue = false
		if err = p.releaseDue(ctx); err == nil {
			plan, err = p.planOnce(ctx)
		}
	}
	return plan, deadlineOr(ctx, err)
}

// planOnce makes a plan, or none if it finds due messages to turn into items first.
func (p *pullRun) planOnce(ctx context.Context) (plan inbox.Plan, err error) {
	err = p.in.store.View(ctx, func(r storage.Reader) error {
		p.now = p.in.now()
		if plan, err = p.plan(ctx, r, true); err == nil && !plan.Empty() {
			p.snapshotVersion, err = versionOf(r)
		}
		return err
	})
	return plan, err
}

// deliver makes the plan again under the lock, prints it, and commits.
func (p *pullRun) deliver(ctx context.Context, plan inbox.Plan, race int, w io.Writer) (delivered int64, err error) {
	retryIfEmpty := plan.Delivered() > 0 && race < maxRaces
	err = p.in.store.Update(ctx, func(tx storage.Writer) error {
		if plan, err = p.planLocked(ctx, tx, plan); err != nil {
			return err
		}
		delivered = plan.Delivered()
		if retryIfEmpty && delivered == 0 {
			return errRaced
		}
		if err := p.apply(tx, plan); err != nil {
			return err
		}
		if err := p.passItems(tx, plan); err != nil {
			return err
		}
		return p.print(ctx, w, plan)
	})
	if err != nil {
		return 0, deadlineOr(ctx, err)
	}
	return delivered, nil
}

// plan builds the windows in the order of the visits and lets the domain decide.
func (p *pullRun) plan(ctx context.Context, r storage.Reader, evaluate bool) (inbox.Plan, error) {
	bound, err := p.loadBindings(r)
	if err == nil && len(bound) > 0 {
		err = p.resetIfRestored(r)
	}
	if err != nil {
		return inbox.Plan{}, err
	}
	if evaluate && p.checkDue {
		if p.dueQueues, err = dueQueues(r, bound, p.now); err != nil || len(p.dueQueues) > 0 {
			return inbox.Plan{}, err
		}
	}
	planner := inbox.NewPlanner(p.pull.MaxBytes, p.now)
	if p.pull.ItemsOnly {
		planner.ItemsOnly()
	}
	p.more = false
	for i, b := range bound {
		if !planner.Room(b) {
			continue
		}
		window, err := p.buildWindow(ctx, r, b, len(bound)-i, len(bound), evaluate)
		if p.pull.Due && domain.CodeOf(err) == domain.Expression {
			p.skip(b.Subscription.Name, err.Error())
			continue
		}
		if err != nil {
			return inbox.Plan{}, err
		}
		p.more = p.more || window.More
		planner.Add(window)
	}
	return planner.Plan(), nil
}

func (p *pullRun) buildWindow(ctx context.Context, r storage.Reader, b inbox.BoundSubscription, waiting, all int, evaluate bool) (inbox.Window, error) {
	w := &windowBuilder{
		reader: r, evaluator: p.evaluatorFor(b.Subscription), timer: p.timer, budget: p.pull.MaxBytes, evaluate: evaluate,
		claimed: p.claimed, fair: p.fair,
		window: inbox.Window{Bound: b, Limit: p.pull.Limit, Program: p.pull.program(b.Subscription)},
	}
	var stop func()
	w.ctx, w.finalAttempt, stop = p.timer.share(ctx, waiting, all)
	defer stop()
	return w.build()
}

// evaluatorFor returns the evaluator of a subscription. If the rules have changed, it is
// a new one without results.
func (p *pullRun) evaluatorFor(sub inbox.Subscription) *evaluator {
	e := p.evaluators[sub.Name]
	if e == nil || e.rules != sub.Rules {
		e = p.in.newEvaluator(sub.Rules, p.now)
		e.maxBytes, e.program, e.wakingOnly = p.pull.MaxBytes, p.pull.program(sub), p.wakingOnly
		e.render = p.render
		p.evaluators[sub.Name] = e
	}
	e.now = p.now
	return e
}
