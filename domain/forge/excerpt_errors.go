package forge

import (
	"regexp"
	"slices"
	"strings"

	"github.com/tundish-go/tundish/domain"
)

// logWeight says how surely a line tells why a step failed. Zero is an ordinary line.
type logWeight int

const (
	logHint    logWeight = iota + 1 // speaks of an error
	logMessage                      // has the form of an error, but passing tests print such lines too
	logVerdict                      // a compiler or a test runner reports a failure
)

// logPatterns has a pattern for each weight. They match at the start of a line's message.
type logPatterns [logVerdict + 1]*regexp.Regexp

func newLogPatterns() logPatterns {
	oneOf := func(patterns ...string) *regexp.Regexp {
		return regexp.MustCompile(`^(?:` + strings.Join(patterns, "|") + `)`)
	}
	return logPatterns{
		logHint: oneOf(`(?:.*[^0] )?\[?(?i:error|failed|fatal|err!)(?:[ :\]]|$)`),
		logMessage: oneOf(
			`(?:\S+ )?[\w.:\\]*(?:Error|Exception)(?: \[\w+\])?: `,
			`(?:ERROR:|\[ERROR\]|FAILED|FAILURE:|fatal:|error |npm error|npm ERR!|E: |[✗✘✖✕×] )`,
			`\S+\.\w+:\d+:\d+: (?:[^wn]|w[^a]|n[^o]|no[^t])`, // a linter's finding, but no warning or note
			`g?make\S*: \*\*\*`,
			`@@ -\d`, // a formatter's diff, whose lines may say anything
		),
		logVerdict: oneOf(
			`(?:fatal )?error(?:\[\w+\])?: `,
			`\S+(?: ?:| -) (?:fatal )?error(?: \w+)?: `,
			`\d+:\d+ +error `,
			`(?:e: |CMake Error|\[ERROR\] \S+:\[\d|.*: undefined reference to )`,
			`(?:--- FAIL: |FAIL:? |panic: |WARNING: DATA RACE|thread '.* panicked at |E   |not ok )`,
			`(?:Failures?:$|\d+ failing$|● .* › |Failed \S+ \[|There w\w+ \d+ (?:failure|error)s?:)`,
			`(?:.*<<< (?:FAILURE|ERROR)!|\S+ > .* FAILED$|\S+: Failure$|ERROR: \w+ \()`,
		),
	}
}

// weigh returns a line's weight if that is above found. Marked says that the runner took it for an error.
func (p logPatterns) weigh(text string, marked bool, found logWeight) logWeight {
	if found == logVerdict || strings.HasPrefix(text, logExit) {
		return 0
	}
	text = domain.Truncate(logUnindent(text), excerptLineBytes)
	if !marked && !logMayMatch(text) {
		return 0
	}
	for weight := logVerdict; weight > found; weight-- {
		if marked && weight == logMessage || p[weight].MatchString(text) {
			return weight
		}
	}
	return 0
}

// logMayMatch spares most lines the patterns, which are slow. It must accept all that they match.
func logMayMatch(text string) bool {
	first, _, _ := strings.Cut(text, " ")
	return strings.HasSuffix(first, ":") || slices.Contains([]string{"E", "not", "@@", "●", "✗", "✘", "✖", "✕", "×"}, first) ||
		logHasAny(strings.ToLower(text), "err", "fail", "fatal", "exception", "panicked", "undefined")
}

// logUnindent removes white space, and the number and time that a Docker build puts before a line.
func logUnindent(text string) string {
	if rest, found := strings.CutPrefix(text, "#"); found {
		text = strings.TrimLeft(rest, "0123456789. ")
	}
	return strings.TrimLeft(text, " \t")
}

// logFrame reports whether a line is a frame of a stack trace, and whether that is in a library.
func logFrame(text string) (frame, foreign bool) {
	rest := logUnindent(text)
	frame = rest != text && (strings.HasPrefix(rest, "at ") || strings.HasPrefix(rest, "❯ ")) && strings.Contains(rest, ":")
	return frame, frame && logHasAny(rest, "node_modules", "node:", "java.base", "org.junit.", "org.gradle.")
}

func logHasAny(text string, parts ...string) bool {
	return slices.ContainsFunc(parts, func(part string) bool { return strings.Contains(text, part) })
}
