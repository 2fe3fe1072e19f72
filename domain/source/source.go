// Package source implements the pure rules for sources. A source repeatedly runs a command that lists events, and sends
// the new ones to an agent. Without a command, it is a timer.
//
// This package is not covered by the guides and may change in any release.
//
// Start with [Source] in source.go. [Source.Next] in memory.go decides what a run sends, based on the [Memory] that all
// machines share. [Runs] in runs.go holds what one machine knows: when a source is due, and whether it keeps failing.
// All times are Unix seconds, and all durations are seconds.
package source

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"strings"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
)

// Limits that apply to an entry (SRC-1.2).
const (
	MinEvery      = 5
	MinTimerEvery = 60
	MaxTextBytes  = 2000
	MaxNameBytes  = inbox.MaxMailboxOwnerBytes - len(senderPrefix)
)

// senderPrefix begins the sender and the key of a source's mail. Package inbox knows it too, and offers no reply.
const senderPrefix = "source:"

// CutRemedy is the advice for a source whose request was cut short by a comment; see [Source.CutLine].
const CutRemedy = "put the text in quotation marks, and any comment after them"

// ExplainCut explains why a source with a CutLine does not run.
func ExplainCut(name string, line int) string {
	return fmt.Sprintf("the source %s does not run, because its request ends before the # at sources.yml:%d, which begins a comment in YAML", name, line)
}

// Source is an entry in sources.yml.
type Source struct {
	Name, To string
	Every    int64    // the time between runs; for a command, counted from the end of the last run
	Text     string   // the user's request; may be empty, except in a timer
	Command  []string // the program and its arguments; nil for a timer
	JQ, ID   string   // the expressions that produce the events and each event's id; may be empty
	OnlyNew  bool     // the first successful run only records events, without sending them

	// Warnings describes settings that are valid but may not do what was intended.
	Warnings []string `json:"-"`
	// CutLine is the number of the line on which a YAML comment has probably cut Text short, or 0 if there is none. A
	// source with a CutLine must not run.
	CutLine int `json:"-"`
}

// IsTimer reports whether the source has no command.
func (s Source) IsTimer() bool { return s.Command == nil }

// Sender returns the sender of the source's mail, which is also the key of that mail.
func (s Source) Sender() string { return senderPrefix + s.Name }

// StateName returns the name of the state that holds the source's [Memory]. The name includes the recipient, so
// changing the recipient starts a fresh Memory.
func (s Source) StateName() string { return "tundish-source/" + s.Name + "/" + s.To }

// Digest returns a hash that changes whenever the entry is edited.
func (s Source) Digest() string { return hash(domain.JSON(s)) }

func hash(text string) string {
	sum := sha256.Sum256([]byte(text))
	return hex.EncodeToString(sum[:8])
}

// IsSender reports whether a name has the form returned by [Source.Sender].
func IsSender(name string) bool { return strings.HasPrefix(name, senderPrefix) }

// HasSent reports whether an item was sent by a source. A message from an agent that happens to have a source's name
// does not count, because it has a different key or no key (SRC-2.3).
func HasSent(item inbox.Item) bool {
	if item.Key == nil || !IsSender(*item.Key) {
		return false
	}
	message, isMessage := inbox.ParseMessage(item.Queue, item.Payload)
	return isMessage && message.From == *item.Key
}

// File is one version of sources.yml. Its zero value stands for a missing file.
type File struct {
	Path   string
	Digest string // changes with the text; empty if the file cannot be read
	// Parse returns the entries in order, or an error explaining why the file cannot be used. Hooks avoid calling it,
	// because it is slow.
	Parse func() ([]Source, error)
}

// IsMissing reports whether the file does not exist, in which case there are no sources.
func (f File) IsMissing() bool { return f.Parse == nil }
