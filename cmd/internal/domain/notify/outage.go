package notify

import "time"

// longOutage is how long a database server must be away, or refuse the login, before the user is told. A
// restart or a failover usually takes less.
const longOutage = 2 * time.Minute

// Outage measures for how long the database server has been away. Its zero value means that it is not.
type Outage struct{ since time.Time }

// Note must be called after each attempt to reach the server. It reports whether the outage has lasted for
// so long that the user must be told (HEAL-3.4).
func (o *Outage) Note(now time.Time, isAway bool) (isLong bool) {
	if !isAway {
		o.since = time.Time{}
	} else if o.since.IsZero() {
		o.since = now
	}
	return isAway && now.Sub(o.since) >= longOutage
}

// NextInOutage is like [Memory.Next] for a caller that cannot read the list of entries, and has one entry
// that says so. The others count as still listed, so that they are not notified again afterwards.
func (m Memory) NextInOutage(entry Entry, now int64) (Memory, []Notification) {
	next, notifications := m.Next([]Entry{entry}, now)
	for key, sent := range m.Notified {
		if key != entry.Key {
			next.Notified[key] = sent
		}
	}
	for key, retry := range m.Retries {
		if key != entry.Key {
			next.Retries[key] = retry
		}
	}
	return next, notifications
}
