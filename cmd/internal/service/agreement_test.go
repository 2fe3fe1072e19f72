package service

import (
	"encoding/json"
	"fmt"
	"io"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/domain/backlog"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/domain/jobs"
)

// After a random history, all reports are read. Real pulls then show which of them were right.
// Rules: VIEW-9.5, VIEW-9.7, VIEW-9.8, VIEW-9.10, SEE-1.14, JOB-5.1, LIB-11.1
func TestAllReportsAgreeWithWhatPullsDeliver(t *testing.T) {
	for seed := range uint64(600) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			h := newRandomHistory(t, seed)
			for range 5 + h.random.IntN(25) {
				h.step()
			}
			h.seconds += pick(h.random, int64(0), 700, 4000, 15000)

			said := h.readReports()
			h.compareClaims(said)
			for _, b := range Backlogs(said.overview, said.bounds, nil) {
				h.compareBacklog(said, b, h.drain(b))
			}
		})
	}
}

// randomHistory has the subscription "night" of jobs, and "news", of which each subscriber gets every item.
type randomHistory struct {
	*nightQueue
	random *rand.Rand
	newest int64 // the id of the newest item when the reports were read
}

// event is the payload of each item.
type event struct {
	IsWanted bool  `json:"wanted"`
	DueAt    int64 `json:"due_at"`
}

func pick[T any](random *rand.Rand, choices ...T) T { return choices[random.IntN(len(choices))] }

func newRandomHistory(t *testing.T, seed uint64) *randomHistory {
	random := rand.New(rand.NewPCG(seed, 0))
	h := &randomHistory{nightQueue: newNightQueue(t, ""), random: random}

	jobs, news := inbox.DefaultRules("todo"), inbox.DefaultRules("todo")
	jobs.Share, jobs.Consume = inbox.One, inbox.OnAck
	jobs.Limit, jobs.Lease, jobs.MaxAttempts = 1, pick(random, int64(600), 20000), 1+random.Int64N(3)
	jobs.Filter, jobs.OrderByKey = pick(random, "", ".payload.wanted"), pick(random, false, true)
	news.Filter, news.Limit = pick(random, "", ".payload.wanted"), 1
	news.Select = pick(random, inbox.SinceLastRead, inbox.SinceLastRead, inbox.Latest, inbox.LatestPerKey)

	for _, who := range []string{"ann", "bob"} {
		h.must(h.Inbox.Subscribe(t.Context(), app.Subscribe{Name: "night", Subscriber: who, Rules: &jobs}))
		h.must(h.Inbox.Subscribe(t.Context(), app.Subscribe{Name: "news", Subscriber: who, Rules: &news}))
	}
	return h
}

// step does one thing. Commands that do not fit the state are refused, which is part of a history too.
func (h *randomHistory) step() {
	ctx, who, item := h.t.Context(), pick(h.random, "ann", "bob"), []int64{1 + h.random.Int64N(8)}
	switch choice := h.random.IntN(20); {
	case choice < 8:
		h.publishEvent()
	case choice < 10:
		_, _ = h.pullItems(pick(h.random, "night", "news"), who)
	case choice < 14:
		pulled, _ := h.pullItems("night", who)
		_, _ = h.Inbox.Nack(ctx, app.Nack{Items: pulled, Subscription: "night", Subscriber: who, Delay: pick(h.random, int64(0), 600, 20000)})
	case choice < 15:
		_, _ = h.Inbox.AckMany(ctx, app.AckMany{Items: item, Subscription: "night", Subscriber: who})
	case choice < 16:
		_, _ = h.Inbox.Unpark(ctx, app.Unpark{Items: item, Subscription: "night"})
	case choice < 17:
		_ = h.Inbox.Unsubscribe(ctx, "night", who)
	default:
		h.seconds += pick(h.random, int64(60), 700, 2000)
	}
}

func (h *randomHistory) publishEvent() {
	delay := pick(h.random, int64(0), 0, 0, 300, 1200)
	payload, err := json.Marshal(event{IsWanted: h.random.IntN(3) > 0, DueAt: h.Now().Unix() + delay})
	h.must(nil, err)
	h.publish(1, string(payload), app.Message{
		Key: pick(h.random, nil, new("k"), new("k"), new("l")), Release: inbox.When{In: delay}, Expires: inbox.When{In: pick(h.random, int64(0), 0, 1800, 10000)},
	})
}

func (h *randomHistory) pullItems(subscription, who string) (items []int64, _ error) {
	form := func(plan inbox.Plan) ([]byte, error) {
		items = plan.Batches[0].Items
		return []byte("\n"), nil
	}
	_, err := h.Inbox.Pull(h.t.Context(), app.Pull{Subscription: subscription, Subscriber: who, Form: form}, io.Discard)
	return items, err
}

// reports has what the inbox has said at the end of a history.
type reports struct {
	overview   app.Overview
	bounds     Bounds
	night      app.SubscriptionStatus
	bindings   []app.BindingStatus
	findings   []Finding
	jobs       []app.Job
	deliveries map[int64]jobs.Delivery // in night
	ages       map[int64]int64         // in seconds, by item
	running    int64
	waiting    int64 // including those that are held up
	dead       int64
}

func (h *randomHistory) readReports() (said reports) {
	ctx := h.t.Context()
	var err error
	said.overview, said.bounds, err = ReadOverview(ctx, h.Inbox)
	h.must(nil, err)
	said.night = said.overview.Subscriptions[1]
	said.bindings, err = h.Inbox.Status(ctx)
	h.must(nil, err)

	status := StatusOf(said.overview, said.bounds, h.Now().Unix(), nil)
	said.findings = append(status.NeedsUser, status.WaitingMail...)
	counts, err := h.JobCounts(ctx, "night")
	h.must(nil, err)
	said.running, said.waiting, said.dead = counts.Running, counts.Waiting+counts.HeldUp, counts.Dead

	var views []app.ItemView
	h.must(nil, h.Inbox.List(ctx, app.List{Queue: "todo", Limit: -1}, func(view app.ItemView) error {
		views = append(views, view)
		return nil
	}))
	rows, err := JobRows(ctx, h.Inbox, views, "night")
	h.must(nil, err)

	said.deliveries, said.ages = map[int64]jobs.Delivery{}, map[int64]int64{}
	for _, row := range rows {
		job, err := h.Inbox.Job(ctx, row.ID)
		h.must(nil, err)
		said.jobs, said.deliveries[row.ID], h.newest = append(said.jobs, job), row.Deliveries[0], max(h.newest, row.ID)
		said.ages[row.ID] = h.ageOf(row.ID)
	}
	return said
}

// compareClaims takes the jobs that can be extended for running, and those that can be unparked for dead. It then acks
// those and the delayed retries, so that no key stays held.
func (h *randomHistory) compareClaims(said reports) {
	ctx := h.t.Context()
	for _, who := range []string{"ann", "bob"} {
		h.must(h.Inbox.Subscribe(ctx, app.Subscribe{Name: "night", Subscriber: who}))
	}

	var running, dead int64
	for _, job := range said.jobs {
		items, who, delivery := []int64{job.ID}, "ann", said.deliveries[job.ID]
		if delivery.Owner == "bob" {
			who = "bob"
		}
		_, extendErr := h.Inbox.Extend(ctx, app.Extend{Items: items, Subscription: "night", Subscriber: who, Lease: 60})
		_, unparkErr := h.Inbox.Unpark(ctx, app.Unpark{Items: items, Subscription: "night"})
		isRunning, isDead := extendErr == nil, unparkErr == nil

		for _, state := range []string{string(delivery.State), string(job.State("night"))} {
			if isRunning != (state == "running") || isDead != (state == "dead") {
				h.t.Errorf("job %d is called %s; running: %t, dead: %t", job.ID, state, isRunning, isDead)
			}
		}
		if isRunning {
			running++
		}
		if isDead {
			dead++
		}
		if isRunning || isDead || delivery.Until != 0 {
			h.must(h.Inbox.AckMany(ctx, app.AckMany{Items: items, Subscription: "night", Subscriber: who}))
		}
	}

	if said.night.Running != running || said.running != running || said.night.Parked != dead || said.dead != dead {
		h.t.Errorf("%d jobs are running and %d dead; the overview says %d and %d, and the counts %d and %d",
			running, dead, said.night.Running, said.night.Parked, said.running, said.dead)
	}
}

// drained is what pulls have delivered.
type drained struct {
	items []int64
	age   int64 // of the oldest, when the reports were read
}

func (h *randomHistory) drain(b backlog.Backlog) (got drained) {
	who := b.Reader
	if b.IsShared() {
		who = "ann"
	}

	for emptyPulls := 0; emptyPulls < 3; { // a pull may only remove an expired job that holds a key
		items, err := h.pullItems(b.Subscription.Name, who)
		h.must(nil, err)
		if emptyPulls++; len(items) == 0 {
			continue
		}

		emptyPulls = 0
		for _, id := range items {
			got.items, got.age = append(got.items, id), max(got.age, h.ageOf(id))
		}
		if b.IsShared() {
			h.ack(items...)
		}
	}
	return got
}

func (h *randomHistory) ageOf(id int64) int64 {
	item, err := h.Inbox.Item(h.t.Context(), id)
	h.must(nil, err)
	if wasStored := id <= h.newest; wasStored {
		return h.Now().Unix() - item.CreatedAt
	}

	var e event
	h.must(nil, json.Unmarshal(item.Payload, &e))
	return h.Now().Unix() - e.DueAt
}

func (h *randomHistory) compareBacklog(said reports, b backlog.Backlog, got drained) {
	name, count := b.Subscription.Name, int64(len(got.items))
	isExact := b.Unread == count && b.Age == got.age
	isValidBound := b.IsBound && b.Subscription.Rules.Select != inbox.SinceLastRead && b.Unread >= count && b.Age >= got.age
	if !isExact && !isValidBound {
		h.t.Errorf("the backlog is %+v, but pulls deliver %+v", b, got)
	}

	for _, line := range said.bindings {
		isOfBacklog := line.Subscription == name && (b.IsShared() || line.Subscriber == b.Reader)
		if isOfBacklog && (line.Unread < b.Unread || line.Unread > b.Unread && b.Subscription.Rules.Filter == "") {
			h.t.Errorf("status has %+v for the backlog %+v", line, b)
		}
	}

	isReported := slices.ContainsFunc(said.findings, func(f Finding) bool { return f.Backlog == b })
	needsReport := got.age >= backlog.LateAge || b.Reader == "" && count > 0
	if isReported != needsReport && isExact {
		h.t.Errorf("reported: %t, for the backlog %+v", isReported, b)
	}

	if b.IsShared() {
		h.compareWaitingJobs(said, got)
	}
}

func (h *randomHistory) compareWaitingJobs(said reports, got drained) {
	waiting, unfinishedAge := int64(len(got.items)), got.age
	for id, d := range said.deliveries {
		isDelayed := d.State == jobs.Retrying && d.Until != 0
		if isDelayed || d.State == jobs.Running {
			unfinishedAge = max(unfinishedAge, said.ages[id])
		}
		if isDelayed {
			waiting++
		}
		isPromised := d.State == jobs.Waiting || d.State == jobs.Retrying && !isDelayed
		if isPromised != slices.Contains(got.items, id) {
			h.t.Errorf("job %d is called %s, and pulls deliver %v", id, d.State, got.items)
		}
	}

	if said.waiting != waiting {
		h.t.Errorf("%d jobs are counted as waiting, but %d do wait", said.waiting, waiting)
	}
	if said.night.UnfinishedAge != unfinishedAge {
		h.t.Errorf("the oldest unfinished job is said to be %d seconds old, but is %d", said.night.UnfinishedAge, unfinishedAge)
	}
}
