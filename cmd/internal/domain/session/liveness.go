package session

import (
	"slices"
	"strings"
	"time"
)

// Liveness is what a lock file reveals about a session in another container. Process ids mean
// nothing across containers, but locks work there (SES-18).
type Liveness struct {
	HasWaiter     bool // its waiter holds the lock
	WaiterKilled  bool // its waiter has ended without cleaning up
	SinceLastHook time.Duration
}

const (
	// maxQuiet is how long after its last hook a session without a waiter counts as open.
	maxQuiet = 10 * time.Minute

	// Week is how long listings show a closed session (SES-8).
	Week = 7 * 24 * time.Hour
	// RetentionPeriod is how long a closed conversation keeps its name, a session keeps the
	// branches that it pushed, and a session whose folder is deleted keeps its mail.
	RetentionPeriod = 30 * 24 * time.Hour
)

// Alive reports whether the session counts as open.
func (s Liveness) Alive() bool { return s.HasWaiter || !s.WaiterKilled && s.SinceLastHook < maxQuiet }

// Neighbor is a session of the same inbox whose record this process cannot read, such as one in a
// container with its own home folder.
type Neighbor struct {
	Name string
	ID   string // distinguishes sessions with the same name
	Liveness
}

// isGone reports whether a neighbor's session can be treated as ended: its waiter was killed, or it
// has no waiter and has run no hook for a week. The lack of a waiter alone is not enough, because
// the session may just be idle.
func (n Neighbor) isGone() bool { return !n.HasWaiter && (n.WaiterKilled || n.SinceLastHook > Week) }

// StemOf returns the first part of an automatic name, such as app of app.claude-2. It returns "" if
// the name does not end in one of the hosts' short names.
func StemOf(name string, hosts []string) string {
	dot := strings.LastIndexByte(name, '.')
	host := strings.TrimSuffix(strings.TrimRight(name[dot+1:], "0123456789"), "-")
	if dot < 0 || !slices.Contains(hosts, host) {
		return ""
	}
	return name[:dot]
}
