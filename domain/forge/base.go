package forge

import (
	"fmt"
	"hash/fnv"
	"maps"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/tundish-go/tundish/internal/domain/quote"
	"github.com/tundish-go/tundish/internal/domain/verdict"
)

// comparedBytes is how much of a cause is compared. It is more than a mail holds, so that a new
// error counts even if it would not be quoted.
const comparedBytes = 8000

// sharedFailure is the last failure of a check that the base branch had too (WATCH-9.2).
type sharedFailure struct {
	Base  string   `json:"base"`
	Holds bool     `json:"holds,omitempty"` // the check has not failed in another way since
	Step  string   `json:"step,omitempty"`
	Lines []uint32 `json:"lines,omitempty"` // the hashes of its cause, if the base is known to have that
}

// baseMatch says how a failure compares with that of the same check on the base branch.
type baseMatch uint8

const (
	notOnBase baseMatch = iota // the base has not failed there, or cannot be read
	otherCause
	unknownCause
	sameCause
)

// redCheck is a failure that is news.
type redCheck struct {
	Check
	baseMatch baseMatch
	onBase    *verdict.BaseFailure // nil for notOnBase
}

// stillShared returns the shared failures of the checks that have not passed since.
func stillShared(shared map[string]sharedFailure, look Look) map[string]sharedFailure {
	kept := map[string]sharedFailure{}
	if look.Head != "" {
		maps.Copy(kept, shared)
	}
	for _, check := range look.Checks {
		if check.Result == Green {
			delete(kept, check.id())
		}
	}
	return kept
}

// compareWithBase compares new failures with the base branch, and notes which ones it shares. It leaves
// out those that repeat a shared failure, since they have been told.
func (b *buildState) compareWithBase(look Look, newFailures []Check) (toReport []redCheck) {
	logsLeft := maxLogs
	for _, check := range newFailures {
		red := redCheck{Check: check}
		if look.Details.OnBase != nil {
			red.onBase = look.Details.OnBase(check.detailsID())
		}

		before, wasShared := b.Shared[check.id()]
		var cause causeLines
		if red.onBase != nil && logsLeft > 0 {
			cause, logsLeft = readCauseLines(check.Cause, comparedBytes), logsLeft-1
		}
		isRepeat := len(cause) > 0 && check.Step == before.Step && cause.addsNothingTo(before.Lines)
		if red.onBase != nil && !isRepeat {
			red.baseMatch = compareCauses(check, cause, *red.onBase)
		}

		before.Holds = isRepeat
		switch {
		case red.baseMatch == unknownCause: // it may be the branch's own, so its repeat is compared again
			b.Shared[check.id()] = sharedFailure{Base: red.onBase.Branch, Holds: true}
		case red.baseMatch == sameCause:
			b.Shared[check.id()] = sharedFailure{Base: red.onBase.Branch, Holds: true, Step: check.Step, Lines: cause.hashes()}
		case wasShared:
			b.Shared[check.id()] = before
		}
		if !isRepeat {
			toReport = append(toReport, red)
		}
	}
	return toReport
}

func compareCauses(check Check, cause causeLines, onBase verdict.BaseFailure) baseMatch {
	if check.Step != onBase.Step || check.TimedOut != onBase.TimedOut {
		return otherCause
	}
	if len(cause) == 0 {
		return unknownCause
	}
	baseCause := readCauseLines(onBase.Cause, 2*comparedBytes) // so that it has the lines at which the other was cut
	switch {
	case len(baseCause) == 0:
		return unknownCause
	case cause.addsNothingTo(baseCause.hashes()):
		return sameCause
	}
	return otherCause
}

// causeLines has the hash of each line of a cause, and whether the line shows signs of a failure.
type causeLines map[uint32]bool

// volatilePattern matches what differs between two runs with one cause: durations, dates, times of day,
// numbers of lines and ports, addresses, hashes and the random parts of names. Other numbers count,
// as they tell test cases, versions and advisories apart.
const volatilePattern = `\b\d[\d.hm]*\s?(?:[nµum]?s|secs?|seconds?|m|mins?|minutes?)\b|\d{4}-\d\d-\d\dT?[\d:.]*|\d\d:\d\d[\d:.]*|:\d+|\(\d+,\d+\)|\bline \d+|` +
	`\b0x[0-9a-f]+|\b[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-|\b[0-9a-f]{7,}\b|\d{6,}`

// readCauseLines reads a cause. The result is empty if that says no more than that a step has failed.
func readCauseLines(read func(limit int) string, limit int) causeLines {
	lines := causeLines{}
	if read == nil {
		return lines
	}
	noise := regexp.MustCompile(volatilePattern)
	seen, places := map[string]bool{}, map[string]int{}
	for line := range strings.SplitSeq(read(limit), "\n") {
		words := strings.FieldsFunc(noise.ReplaceAllString(line, " "), func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) })
		if len(words) == 0 || strings.HasPrefix(line, logExit) || seen[line] {
			continue
		}
		seen[line] = true

		// Line numbers are left out, so only its count shows that a file has an error in a further place.
		text, features := strings.Join(words, " "), parseFeatures(line)
		if features.location {
			places[text]++
		}
		hash := fnv.New32a()
		_, _ = fmt.Fprintln(hash, text, places[text]) // it never fails
		lines[hash.Sum32()] = features.failure || (features.suspicious || features.location) && !features.harmless
	}
	return lines
}

func (c causeLines) hashes() []uint32 { return slices.Sorted(maps.Keys(c)) }

// addsNothingTo reports whether another cause has all lines with signs of a failure, and nine in
// ten of all lines. It is stricter than repeats, because a mistake here silences a real failure.
func (c causeLines) addsNothingTo(other []uint32) bool {
	added := 0
	for hash, showsFailure := range c {
		if slices.Contains(other, hash) {
			continue
		}
		if showsFailure {
			return false
		}
		added++
	}
	return added <= len(c)/10
}

// baseNotes returns a line for each way in which red checks fail on the base branch too.
func baseNotes(red []redCheck) (text string) {
	endings := []string{
		otherCause:   ", but not with these errors. They may be this branch's own.",
		unknownCause: ". The causes could not be compared.",
		sameCause:    ", with the same errors. This branch has not caused them.",
	}
	for match := otherCause; match <= sameCause; match++ {
		alike := slices.DeleteFunc(slices.Clone(red), func(c redCheck) bool { return c.baseMatch != match })
		if len(alike) > 0 {
			base := alike[0].onBase
			text += fmt.Sprintf("\n%s failed on %s at %.7s too%s", shortNameList(alike), quote.Name(base.Branch), base.Commit, endings[match])
		}
	}
	return text
}
