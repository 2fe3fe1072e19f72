package session

import (
	"slices"
	"strings"
	"time"
)

// Liveness are what can be known about a session whose process is in another container. Process
// ids mean nothing there, but locks do (SES-18).
type Liveness struct {
	HasWaiter     bool          // its waiter holds a lock
	WaiterKilled  bool          // its waiter has ended without a word
	SinceLastHook time.Duration // since its last hook
}

const (
	maxQuiet = 10 * time.Minute

	// Week is how long lists show a closed session (SES-8).
	Week = 7 * 24 * time.Hour
	// RetentionPeriod is how long a conversation keeps its name, a session the branches that it pushed, and
	// a session without a folder its mail.
	RetentionPeriod = 30 * 24 * time.Hour
)

// Alive reports whether the session counts as open.
func (s Liveness) Alive() bool { return s.HasWaiter || !s.WaiterKilled && s.SinceLastHook < maxQuiet }

// Neighbor is a session of the same inbox whose record is out of reach, as in a container with
// a home folder of its own.
type Neighbor struct {
	Name string
	ID   string // tells it from others of that name
	Liveness
}

// isGone reports whether a neighbor may be closed. One without a waiter may only be idle.
func (n Neighbor) isGone() bool { return !n.HasWaiter && (n.WaiterKilled || n.SinceLastHook > Week) }

// StemOf returns the first part of an automatic name, such as app of app.claude-2. It returns ""
// for a name that ends in none of the hosts' short names.
func StemOf(name string, hosts []string) string {
	dot := strings.LastIndexByte(name, '.')
	if host := strings.TrimSuffix(strings.TrimRight(name[dot+1:], "0123456789"), "-"); dot < 0 || !slices.Contains(hosts, host) {
		return ""
	}
	return name[:dot]
}
