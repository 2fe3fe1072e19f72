package builds

import (
	"time"

	"github.com/tundish-go/tundish/cmd/internal/builds/recording"
	"github.com/tundish-go/tundish/cmd/internal/session"
	"github.com/tundish-go/tundish/domain/forges"
)

// Watch describes one run of tundish watch. The package poller carries it out.
type Watch struct {
	Process
	Scope
	Builds *Builds
	User   string // separates the rate limits and outages of users who share an inbox
	Once   bool   // stop after one round, with an error if a branch could not be polled
	// IsLook says that the one round was started unasked. It polls only while the rate limit has room.
	IsLook bool
	// ReadSettings is called at the start of each round.
	ReadSettings func() Settings
	// Published is called for each item after it is stored.
	Published func(id int64, text string)
	// RoundEnded is called after each round.
	RoundEnded func()
	// Polled is called with the outcome of each poll that has not failed. It may be nil.
	Polled func(Outcome)
	// Recorded, unless it is nil, makes the watch poll each branch once, store nothing, and call it with each recording.
	Recorded func(recording.Poll)
}

// Settings is the part of the configuration that the poller uses.
type Settings struct {
	Every   time.Duration  // from the start of one round to the start of the next
	Trust   []string       // logins whose comments are quoted in mail, like a collaborator's
	Servers forges.Servers // the setting watch.hosts
	// KeepAwake is for how long the machine is kept awake for one thing that a session awaits; 0 for never.
	KeepAwake time.Duration
}

// Scope says which branches a [Watch] polls. The zero value means those of the user's sessions.
type Scope struct {
	// Only lists the branches that the user has named. If there are any, no other branch is polled.
	Only []session.Upstream
	// Folder adds the branch that is checked out there, and those that were pushed from there since
	// PushedSince.
	Folder      string
	PushedSince time.Time
}
