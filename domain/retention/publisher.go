package retention

import (
	"slices"
	"strings"

	"github.com/tundish-go/tundish/domain/inbox"
)

// A message that is scheduled, or published in the application's transaction, becomes an item in
// whichever process comes next. Its publisher leaves its limits in the store for that process (RET-8).

// PublisherSeconds is how long the limits recorded by a publisher remain valid. If they never expired, limits set by a
// long-retired version of the program would keep removing items.
const PublisherSeconds = 60 * 60

// Publisher holds the limits that a publisher recorded for a queue. The zero value means that none are recorded.
type Publisher struct {
	inbox.HeldLimit
	Until int64 `json:"-"` // the Unix time at which they expire
}

// Exists reports whether a publisher has recorded limits.
func (p Publisher) Exists() bool { return p.Until != 0 }

// After returns the record to store after owner publishes with the limits own. It returns p itself if nothing needs to
// be written. Default limits are not recorded, so a worker's own limits apply when the publisher uses the defaults.
func (p Publisher) After(owner string, own Limits, now int64) Publisher {
	const renewAfter = PublisherSeconds / 6
	isCurrent := p.Retention() == own.Retention && p.Until > now+PublisherSeconds-renewAfter
	switch {
	case own.ByDefault && p.Owner == owner:
		return Publisher{}
	case own.ByDefault, isCurrent:
		return p
	}
	return Publisher{inbox.HeldLimit{Owner: owner, MaxItems: own.MaxItems, MaxAge: own.MaxAge}, now + PublisherSeconds}
}

// LimitsFor returns the limits to apply in a process that only stores other publishers' messages. The process's own
// limits apply only if the publisher's limits are unknown, and even then they do not remove anything that a remembered
// limit keeps.
func (p Publisher) LimitsFor(own Limits, remembered inbox.HeldLimits) Limits {
	if p.Exists() {
		return explicitLimits(p.Retention())
	}
	relaxed := own.Retention
	for _, limit := range remembered {
		if relaxed.MaxItems != 0 {
			relaxed.MaxItems = max(relaxed.MaxItems, inbox.DefaultRetention().MaxItems) // from here on, the remembered count applies
		}
		if relaxed.MaxAge != 0 && (limit.MaxAge == 0 || limit.MaxAge > relaxed.MaxAge) {
			relaxed.MaxAge = limit.MaxAge
		}
	}
	if relaxed == own.Retention {
		return own
	}
	return explicitLimits(relaxed)
}

func explicitLimits(limits inbox.Retention) Limits {
	return Limits{Retention: limits, Sparing: limits.KeepsMore()}
}

// Displaces reports whether after, the result of calling [inbox.HeldLimits.With] on before, drops an owner to make room
// for a new owner with the same limit.
func Displaces(before, after inbox.HeldLimits) bool {
	if len(after) != len(before) || len(after) == 0 {
		return false
	}
	newest := after[len(after)-1]
	return !slices.ContainsFunc(before, func(l inbox.HeldLimit) bool { return l.Owner == newest.Owner })
}

// EarlierOwners returns the owners whose higher count limits override the publisher's own limit and whose names differ
// from owner only in the host name. These are typically earlier containers of the same publisher. A publisher with no
// configured limit may be relying on others to set one, so in that case the owners are returned only once the queue has
// more items than the publisher would keep (RET-5.7).
func (t Trim) EarlierOwners(owner string) (earlier []string) {
	if t.Limits.ByDefault && t.Limits.Excess(t.Count) == 0 {
		return nil
	}
	machine, program, _ := strings.Cut(owner, ":")
	for _, limit := range t.overriding() {
		itsMachine, itsProgram, hasMachine := strings.Cut(limit.Owner, ":")
		keepsMore := limit.MaxItems == 0 || limit.MaxItems > t.Limits.MaxItems
		if keepsMore && hasMachine && itsProgram == program && itsMachine != machine {
			earlier = append(earlier, limit.Owner)
		}
	}
	return earlier
}
