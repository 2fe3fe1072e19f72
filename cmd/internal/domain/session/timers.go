package session

import (
	"hash/fnv"
	"math"
	"slices"
	"strconv"
	"strings"
)

// comparedBytes is how much of a scheduled prompt identifies it. Claude Code lists only the first 1,000 characters.
const comparedBytes = 200

// Timers describes the prompts that a session's host will submit by itself. A hook gets those exactly as it gets
// typed ones, so it must recognise them (SEE-7.5). The zero value means that there are none.
type Timers struct {
	AreSet bool
	Hashes []string // of the prompts whose text is known; the text itself can hold secrets
	// KnownUntil is the Unix second from which a prompt with an unknown text may come.
	KnownUntil int64
}

// With returns the timers with a further one, which is due at a Unix second. prompt is empty if it is unknown.
func (t Timers) With(prompt string, dueAt int64) Timers {
	if !t.AreSet {
		t = Timers{AreSet: true, KnownUntil: math.MaxInt64}
	}
	if prompt == "" {
		t.KnownUntil = min(t.KnownUntil, dueAt)
	} else {
		t.Hashes = append(slices.Clip(t.Hashes), hashOfPrompt(prompt))
	}
	return t
}

// MaySubmit reports whether a prompt that comes at a Unix second may be a timer's.
func (t Timers) MaySubmit(prompt string, now int64) bool {
	return t.AreSet && (now >= t.KnownUntil || slices.Contains(t.Hashes, hashOfPrompt(prompt)))
}

// Equal reports whether two values describe the same timers.
func (t Timers) Equal(other Timers) bool {
	return t.AreSet == other.AreSet && t.KnownUntil == other.KnownUntil && slices.Equal(t.Hashes, other.Hashes)
}

func hashOfPrompt(prompt string) string {
	prompt = strings.TrimSpace(prompt)
	sum := fnv.New64a()
	_, _ = sum.Write([]byte(prompt[:min(len(prompt), comparedBytes)])) // it never fails
	return strconv.FormatUint(sum.Sum64(), 36)
}
