package app

import (
	"slices"

	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// survey has what the store says about all subscriptions at once. What only few of them need
// is asked for each of those.
type survey struct {
	r        storage.Reader
	now      int64
	subs     []inbox.Subscription
	bindings map[string][]inbox.Binding // by subscription
	claims   map[string]storage.Claims
	backlogs map[storage.QueuePosition]storage.Backlog

	rejections map[readerPosition]rejection // empty unless sieve has run
}

func newSurvey(r storage.Reader, now int64) (*survey, error) {
	v := &survey{r: r, now: now, bindings: map[string][]inbox.Binding{}, backlogs: map[storage.QueuePosition]storage.Backlog{}}
	var err error
	if v.subs, err = r.Subscriptions(); err != nil || len(v.subs) == 0 {
		return v, err
	}
	v.subs = slices.DeleteFunc(v.subs, func(sub inbox.Subscription) bool { return sub.Reserves() != "" })
	bindings, err := r.AllBindings()
	if err != nil {
		return nil, err
	}
	for _, b := range bindings {
		v.bindings[b.Subscription] = append(v.bindings[b.Subscription], b)
	}
	if v.claims, err = r.Claims(); err != nil {
		return nil, err
	}
	return v, v.measure()
}

// measure reads the backlogs of all positions.
func (v *survey) measure() error {
	var positions []storage.QueuePosition
	add := func(p storage.QueuePosition) {
		if _, known := v.backlogs[p]; !known {
			v.backlogs[p] = storage.Backlog{}
			positions = append(positions, p)
		}
	}
	for _, sub := range v.subs {
		for _, after := range v.positions(sub) {
			add(storage.QueuePosition{Queue: sub.Rules.Queue, After: after})
		}
	}
	backlogs, err := v.r.Backlogs(positions)
	for i, backlog := range backlogs {
		v.backlogs[positions[i]] = backlog
	}
	return err
}

// positions returns the different positions of a subscription's readers.
func (v *survey) positions(sub inbox.Subscription) (all []int64) {
	if sub.Rules.Share == inbox.One {
		return []int64{sub.Scan}
	}
	for _, b := range v.bindings[sub.Name] {
		all = append(all, b.Position)
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// lag is how many items somebody still has to get, and how many seconds ago the oldest of them
// was published.
type lag struct {
	unread, age int64
	rejected    int64 // by the filter; they are not in unread
	retries     bool  // the oldest one was delivered before
}

// age returns how many seconds ago the first item of a backlog was published. It returns 0
// if there is none, and for a time in the future.
func (v *survey) age(b storage.Backlog) int64 {
	if b.Count == 0 {
		return 0
	}
	return max(0, v.now-b.CreatedAt)
}

// lags returns the lag of each binding of a subscription. Under share one, it is the same for
// all, and is there also if there is no binding.
func (v *survey) lags(sub inbox.Subscription) (lags []lag, ofOne lag, err error) {
	if sub.Rules.Share == inbox.One {
		ofOne, err = v.ofOne(sub)
		ofOne = v.filtered(sub, sub.Scan, ofOne)
	}
	for _, b := range v.bindings[sub.Name] {
		if sub.Rules.Share == inbox.One {
			lags = append(lags, ofOne)
			continue
		}
		backlog := v.backlogs[storage.QueuePosition{Queue: sub.Rules.Queue, After: b.Position}]
		one := lag{unread: backlog.Count, age: v.age(backlog)}
		if v.claims[sub.Name].Last > b.Position {
			if one, err = v.unanswered(inbox.BoundSubscription{Subscription: sub, Binding: b}, one); err != nil {
				return nil, lag{}, err
			}
		}
		lags = append(lags, v.filtered(sub, b.Position, one))
	}
	return lags, ofOne, err
}

// unanswered returns a lag without the messages that a pull passes over (MSG-8).
func (v *survey) unanswered(b inbox.BoundSubscription, all lag) (lag, error) {
	messages, err := answered(v.r, b)
	if err != nil || len(messages) == 0 {
		return all, err
	}
	all = lag{unread: all.unread - int64(len(messages))}
	if all.unread > 0 {
		all.age, err = v.firstFree(b.Subscription, b.Binding.Position, messages)
	}
	return all, err
}

// ofOne returns the lag of a share-one subscription. It still has to deliver the items after
// the scan without an ack or a lease, and those that can be retried.
func (v *survey) ofOne(sub inbox.Subscription) (lag, error) {
	backlog := v.backlogs[storage.QueuePosition{Queue: sub.Rules.Queue, After: sub.Scan}]
	if backlog.Count == 0 && !v.claims[sub.Name].Leased {
		return lag{}, nil
	}
	var claimed []int64
	var retries int64
	var err error
	if v.claims[sub.Name].Last > sub.Scan {
		if claimed, err = v.r.Claimed(sub.Name, sub.Scan, 0); err != nil {
			return lag{}, err
		}
	}
	expiry := inbox.LeaseExpiryAt(v.now)
	ended := storage.LeaseQuery{State: storage.OpenLease, Ended: &expiry, BelowAttempts: sub.Rules.MaxAttempts}
	if v.claims[sub.Name].Leased {
		if retries, err = v.r.CountLeases(sub.Name, ended); err != nil {
			return lag{}, err
		}
	}
	all := lag{unread: backlog.Count - int64(len(claimed)) + retries, retries: retries > 0}
	switch {
	case all.unread == 0:
	case retries > 0:
		ended.Limit = 1
		all.age, err = v.firstEnded(sub, ended)
	case len(claimed) > 0:
		all.age, err = v.firstFree(sub, sub.Scan, claimed)
	default:
		all.age = v.age(backlog)
	}
	return all, err
}

// firstEnded returns the age of the first item that is to be leased again.
func (v *survey) firstEnded(sub inbox.Subscription, ended storage.LeaseQuery) (int64, error) {
	leases, err := v.r.Leases(sub.Name, ended)
	if err != nil || len(leases) == 0 {
		return 0, err
	}
	backlogs, err := v.r.Backlogs([]storage.QueuePosition{{Queue: sub.Rules.Queue, After: leases[0].Item - 1}})
	if err != nil {
		return 0, err
	}
	return v.age(backlogs[0]), nil
}

// firstFree returns the age of the first item after a position that nobody has claimed.
func (v *survey) firstFree(sub inbox.Subscription, position int64, claimed []int64) (age int64, err error) {
	err = v.r.Scan(storage.Scan{Queue: sub.Rules.Queue, After: position, HeadsOnly: true}, func(item inbox.Item) (bool, error) {
		_, taken := slices.BinarySearch(claimed, item.ID)
		if !taken {
			age = max(0, v.now-item.CreatedAt)
		}
		return taken, nil
	})
	return age, err
}

// parked counts the items that are parked in a subscription, whether that was stored or not.
func (v *survey) parked(sub inbox.Subscription) (int64, error) {
	if !v.claims[sub.Name].Leased {
		return 0, nil
	}
	return countParked(v.r, sub, v.now)
}
