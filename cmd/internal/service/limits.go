package service

import (
	"context"
	"maps"
	"slices"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/domain/retention"
)

// Limit is a retention limit with its source (ASK-6).
type Limit struct {
	app.QueueLimit
	Source  string `json:"source"`
	Applies bool   `json:"applies"` // to a publish with this configuration
}

// The values of Limit.Source.
const (
	LimitByDefault  = "default"
	LimitConfigured = "configuration"
	LimitRemembered = "remembered"
)

// LimitsInForce returns, for each of the queues, the limit of a configuration and those that the database
// remembers for other owners. Without queues, it takes all that the inbox or the configuration names.
func LimitsInForce(ctx context.Context, in *app.Internal, configured map[string]inbox.Retention, owner string, queues []string) (limits []Limit, _ error) {
	remembered, err := in.HeldLimits(ctx)
	if err != nil {
		return nil, err
	}

	if len(queues) == 0 {
		all, err := ReadDirectory(ctx, in)
		if err != nil {
			return nil, err
		}
		queues = slices.AppendSeq(all.QueueNames(), maps.Keys(configured))
		for _, limit := range remembered {
			queues = append(queues, limit.Queue)
		}
		slices.Sort(queues)
	}

	for _, queue := range slices.Compact(queues) {
		own, source, ownOwner := inbox.DefaultRetention(), LimitByDefault, ""
		if listed, isListed := configured[queue]; isListed {
			own, source, ownOwner = listed, LimitConfigured, owner
		}
		limits = append(limits, Limit{app.QueueLimit{Queue: queue, HeldLimit: inbox.HeldLimit{Owner: ownOwner, MaxItems: own.MaxItems, MaxAge: own.MaxAge}}, source, true})
		for _, other := range remembered {
			isOwn := other.Owner == domain.Escape(owner)
			if other.Queue != queue || isOwn && other.Retention() == own {
				continue
			}
			applies := !isOwn && len(inbox.HeldLimits{other.HeldLimit}.Over(own)) > 0 // the next publish replaces its own
			limits = append(limits, Limit{other, LimitRemembered, applies})
		}
	}
	return limits, nil
}

// CauseOfRemoval returns why the oldest items of a queue are gone. The other arguments are those of [LimitsInForce].
func CauseOfRemoval(ctx context.Context, in *app.Internal, configured map[string]inbox.Retention, owner, queue string) (retention.Cause, error) {
	inForce, err := LimitsInForce(ctx, in, configured, owner, []string{queue})
	if err != nil {
		return retention.NotByLimit, err
	}
	stored, err := in.Queues(ctx) // retention does not count due messages
	if err != nil {
		return retention.NotByLimit, err
	}

	limits := make([]inbox.Retention, len(inForce))
	for i, limit := range inForce {
		limits[i] = limit.Retention()
	}
	var count int64
	for _, q := range stored {
		if q.Queue == queue {
			count = q.Count
		}
	}
	return retention.CauseOfRemoval(limits, count), nil
}
