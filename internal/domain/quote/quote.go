// Package quote marks text that others wrote, so that the reader of a mail can tell it from
// tundish's own words (WATCH-7.4). It knows none of those words: whatever a log, a review or a
// name says, it is marked by its form.
package quote

import (
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/tundish-go/tundish/domain"
)

// Mark begins each quoted line, and no line that tundish writes.
const Mark = "> "

// The longest results, in bytes.
const (
	maxPhrase  = 200
	maxAddress = 450
)

// Lines returns text as lines to append to a mail: each follows a newline and begins with [Mark].
// Terminal sequences and hidden characters are removed first, because they could break a line or
// swallow a mark. An empty text gives no line. The result may be cut anywhere.
func Lines(text string) string {
	if text == "" {
		return ""
	}
	text = strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(domain.StripANSI(text))
	text = strings.Map(func(r rune) rune {
		if domain.Hidden(r) {
			return -1
		}
		return r
	}, text)
	return "\n" + Mark + strings.ReplaceAll(text, "\n", "\n"+Mark)
}

// Name returns the name of a job, a branch or a person for use within a sentence. An ordinary name
// stays as it is. One that could end the sentence or pass for a label is a [Phrase].
func Name(name string) string {
	if len(name) <= maxPhrase && isOrdinary(name) {
		return name
	}
	return Phrase(name)
}

// Address is [Name] for a URL, which must also be a single word.
func Address(url string) string {
	if len(url) <= maxAddress && isOrdinary(url) && !strings.Contains(url, " ") {
		return url
	}
	return Phrase(url)
}

// Phrase returns text on one line and in double quotes, with the escapes of Go. A long text is
// shortened within the quotes, so that it leaves room for the rest of its sentence.
func Phrase(text string) string {
	phrase := strconv.Quote(text)
	for size := maxPhrase; len(phrase) > maxPhrase; size-- {
		phrase = strconv.Quote(domain.Truncate(text, size) + "…")
	}
	return phrase
}

func isOrdinary(name string) bool {
	if name == "" {
		return true
	}
	first, _ := utf8.DecodeRuneInString(name)
	if !isWordLike(first) && !strings.ContainsRune("._(", first) {
		return false
	}
	if !utf8.ValidString(name) || strings.ContainsFunc(name, needsQuotes) {
		return false
	}
	for word := range strings.FieldsSeq(name) {
		last, _ := utf8.DecodeLastRuneInString(word)
		if !isWordLike(last) && !strings.ContainsRune(",)/-+*_&=", last) {
			return false
		}
	}
	return true
}

// isWordLike reports whether r is a letter, an accent, a digit or a pictograph.
func isWordLike(r rune) bool { return unicode.In(r, unicode.L, unicode.M, unicode.N, unicode.So) }

func needsQuotes(r rune) bool { return r == '"' || r == '`' || !strconv.IsPrint(r) }
