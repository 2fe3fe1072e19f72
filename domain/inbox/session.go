package inbox

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"strconv"
	"strings"
)

// RouteWait is how long, in seconds, an item concerning a branch waits for a session to take over that branch (SES-9).
const RouteWait = 24 * 60 * 60

// Suspended is the NextAt of a binding whose session is closed. Such a binding keeps its position,
// but does not stop retention from removing its unread items (SES-8).
const Suspended = -1

// maxStem is the maximum length of the folder's name within a session's name. It leaves room for a
// hash suffix, the host and a number.
const maxStem = 32

// digest returns a hash of some texts as 12 hexadecimal digits.
func digest(parts ...string) string {
	sum := sha256.Sum256([]byte(strings.Join(parts, "\x00")))
	return hex.EncodeToString(sum[:6])
}

// FolderStems returns the candidate stems for the names of a directory's sessions, in order of preference. A stem is
// the first part of a session name, such as "app" in "app.claude". The first candidate is derived from name, the
// directory's name. The others append a hash of identity, and are used if another directory has already reserved the
// first. identity must be unique to the directory, even across machines (SES-4).
func FolderStems(name, identity string) []string {
	stem := cmp.Or(strings.Trim(FitName(strings.ReplaceAll(name, ":", "-"), maxStem), ".-"), "work")
	suffix := digest(identity)
	return []string{stem, stem + "-" + suffix[:3], stem + "-" + suffix}
}

// SessionName returns the first unused name in a sequence such as app.claude, app.claude-2 and so on (SES-4).
func SessionName(stem, host string, taken func(name string) bool) string {
	name := stem + "." + host
	for n := 2; taken(name); n++ {
		name = stem + "." + host + "-" + strconv.Itoa(n)
	}
	return name
}

const (
	reservationPrefix = "tundish:folder:"
	branchPrefix      = "tundish:"
)

// Reservation returns the record that reserves a stem, the first part of session names, for the directory with the
// given identity (see [FolderStems]). The record takes the form of a subscription without subscribers, so that every
// store and every export can contain it.
func Reservation(stem, identity string) Subscription {
	return Subscription{Name: reservationPrefix + stem, Rules: DefaultRules(reservationPrefix + digest(identity))}
}

// Reserves returns the stem that s reserves, or "" if s is not a [Reservation].
func (s Subscription) Reserves() string {
	if stem, ok := strings.CutPrefix(s.Name, reservationPrefix); ok && strings.HasPrefix(s.Rules.Queue, reservationPrefix) {
		return stem
	}
	return ""
}

// Route returns a branch subscription, which delivers each item about a branch to exactly one of a user's sessions. The
// rules argument selects those items (SES-9).
func Route(user, recipe, repository, branch string, rules Rules) Subscription {
	suffix := ":" + digest(user, recipe, strings.ToLower(repository), branch)
	rules.Share, rules.Consume = One, OnRead
	return Subscription{Name: FitName(branchPrefix+recipe+":"+FitName(branch, MaxNameBytes), MaxNameBytes-len(suffix)) + suffix, Rules: rules}
}

// IsRoute reports whether s is a branch subscription, as returned by [Route].
func (s Subscription) IsRoute() bool {
	if s.Rules.Share != One || s.Rules.Consume != OnRead || !strings.HasPrefix(s.Name, branchPrefix) {
		return false
	}
	sum, err := hex.DecodeString(s.Name[strings.LastIndexByte(s.Name, ':')+1:])
	return err == nil && len(sum) == 6
}

// Called reports whether name refers to s. A branch subscription can also be referred to by the
// name of its recipe.
func (s Subscription) Called(name string) bool {
	return s.Name == name || s.IsRoute() && strings.HasPrefix(s.Name, branchPrefix+name+":")
}
