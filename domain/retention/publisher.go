package retention

import (
	"slices"
	"strings"

	"github.com/tundish-go/tundish/domain/inbox"
)

// A message that is scheduled, or published in the application's transaction, becomes an item in
// whichever process comes next. Its publisher leaves its limits in the store for that process (RET-8).

// PublisherSeconds is how long the limits recorded by a publisher stay valid. They must expire, or the limits of a
// long-retired version of the program would keep removing items.
const PublisherSeconds = 60 * 60

// Publisher holds the limits that a publisher recorded for a queue. The zero value means that none are recorded.
type Publisher struct {
	inbox.HeldLimit
	Until int64 `json:"-"` // the Unix time at which they expire
}

// Exists reports whether a publisher has recorded limits.
func (p Publisher) Exists() bool { return p.Until != 0 }

// After returns what must be stored once owner has published with the limits own. It returns p itself if nothing needs
// to be written. The default limits are not recorded, so that a worker's limits apply in that case.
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

// LimitsFor returns the limits of a process that only stores other publishers' messages. Its own limits, own, apply
// only if the publisher's are unknown, and even then they remove nothing that a remembered limit keeps.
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

// Displaces reports whether after, the result of [inbox.HeldLimits.With], replaces an owner with a new one that has the
// same limit.
func Displaces(before, after inbox.HeldLimits) bool {
	if len(after) != len(before) || len(after) == 0 {
		return false
	}
	newest := after[len(after)-1]
	return !slices.ContainsFunc(before, func(l inbox.HeldLimit) bool { return l.Owner == newest.Owner })
}

// EarlierOwners returns the owners whose higher count limits apply in place of the publisher's own, and that differ
// from owner only in the host name, as the publisher's earlier containers do. A publisher without a limit of its own
// may mean to leave that to others, so it is told about them only once they keep more items than it would (RET-5.7).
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
