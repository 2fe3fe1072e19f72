// Package quote marks text that other people wrote, so that the reader of a message can distinguish it from tundish's
// own words (WATCH-7.4). It does not search for particular words. Regardless of what a log, review or name contains,
// [Lines] prefixes each of its lines, and [Name] puts it in quotes unless its form is harmless.
//
// This package is not covered by the guides and may change in any release.
package quote

import (
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/tundish-go/tundish/domain"
)

// Mark begins each quoted line. No line that tundish itself writes begins with it.
const Mark = "> "

// These are the maximum sizes in bytes of the results of Phrase and Address.
const (
	maxPhrase  = 200
	maxAddress = 450
)

// Lines returns text as quoted lines to append to a message. Each line is preceded by a newline and [Mark]. Terminal
// escape sequences and hidden characters are removed first, because they could break a line or hide a mark. If text is
// empty, so is the result. The result is safe to truncate at any point.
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
// is unchanged. A name that could end the sentence, or be mistaken for a label, is quoted by
// [Phrase].
func Name(name string) string {
	if len(name) <= maxPhrase && isOrdinary(name) {
		return name
	}
	return Phrase(name)
}

// Address is like [Name], but for a URL. It also quotes a URL that contains a space.
func Address(url string) string {
	if len(url) <= maxAddress && isOrdinary(url) && !strings.Contains(url, " ") {
		return url
	}
	return Phrase(url)
}

// Phrase returns text on one line and in double quotes, with Go escapes. Long text is shortened inside the quotes to
// leave room for the rest of the sentence.
func Phrase(text string) string {
	phrase := strconv.Quote(text)
	for size := maxPhrase; len(phrase) > maxPhrase; size-- {
		phrase = strconv.Quote(domain.Truncate(text, size) + "…")
	}
	return phrase
}

// Shorten returns text unchanged if it is at most size bytes long. Otherwise it truncates the text to that size, on a
// character boundary, and appends an ellipsis.
func Shorten(text string, size int) string {
	if len(text) <= size {
		return text
	}
	return domain.Truncate(text, size) + "…"
}

// isOrdinary reports whether a name is safe without quotes: it is printable, has no quotation
// marks, begins like a word, and has no word that ends in punctuation such as a period or a colon.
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
