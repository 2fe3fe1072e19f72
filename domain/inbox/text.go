package inbox

import (
	"bytes"
	"encoding/json"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/tundish-go/tundish/domain"
)

// Strip removes terminal escape sequences and [domain.Hidden] characters from text (PULL-16).
func Strip(text string) string {
	if domain.Plain(text) {
		return text
	}
	return strings.Map(func(r rune) rune {
		if domain.Hidden(r) {
			return -1
		}
		return r
	}, domain.StripANSI(strings.ToValidUTF8(text, "\uFFFD")))
}

// Tag returns an item's tag, in the form [queue#id]. Old queue names may contain a closing bracket, which is escaped so
// that it does not end the tag early (STO-6).
func Tag(queue string, id int64) string {
	return "[" + strings.ReplaceAll(domain.Escape(queue), "]", `\u005d`) + "#" + strconv.FormatInt(id, 10) + "]"
}

// defaultText returns the text of an item without a template: its tag, key and payload (PULL-8). A
// message is shown as its sender, the command to answer it, and its text (MSG-3). An answer to
// tundish ci is a JSON string, and is shown on one line without the quotes (WATCH-10.3).
func defaultText(item Item, limit int, program string, now int64) string {
	if message, ok := ParseMessage(item.Queue, item.Payload); ok {
		return messageText(item, message, program, now)
	}
	tag, payload := Tag(item.Queue, item.ID), domain.Escape(string(payloadPrefix(shownPayload(item), limit)))
	if item.Key == nil {
		return tag + " " + payload
	}
	return tag + " " + domain.Escape(*item.Key) + " " + payload
}

// shownPayload returns the payload as a pull shows it. For an answer to tundish ci, that is the
// decoded JSON string. Such an answer is recognized as a string that is in a mailbox and begins
// with "OWNER/NAME: ". Any other payload is returned unchanged.
func shownPayload(item Item) []byte {
	var text string
	isString := bytes.HasPrefix(item.Payload, []byte(`"`)) && len(item.Payload) <= maxMessagePayload
	if !isString || MailboxOwner(item.Queue) == "" || json.Unmarshal(item.Payload, &text) != nil {
		return item.Payload
	}
	if word, _, _ := strings.Cut(text, " "); strings.Contains(word, "/") && strings.HasSuffix(word, ":") {
		return []byte(text)
	}
	return item.Payload
}

// payloadPrefix returns at least the first size+1 bytes of payload, without splitting a character.
// Escaping can only lengthen a text, so the prefix is enough to overflow an output of size bytes.
func payloadPrefix(payload []byte, size int) []byte {
	if size >= len(payload) {
		return payload
	}
	end := max(size, 0) + 1
	for end < len(payload) && !utf8.RuneStart(payload[end]) {
		end++
	}
	return payload[:min(end, len(payload))]
}

// Rendering is the result of applying a template to an item.
type Rendering struct {
	Text string // the outputs, joined by newlines
	Err  string // why the template failed; empty if it did not
}

// maxTemplateError is the longest error text after a failed template (PULL-8).
const maxTemplateError = 200

// ItemText returns what a pull prints for item, without the final newline (PULL-8, PULL-16). rendering is nil if the
// rules have no template. program is the prefix for suggested commands, such as "tundish --db /srv/t.db"; empty means
// "tundish".
//
// limit is the maximum size of the pull's output, in bytes. Without a template, longer text may be truncated at some
// point after limit bytes, to avoid formatting the part of a large payload that cannot be printed. [Cut] gives the same
// result for the shortened text as for the whole text (PULL-9).
func ItemText(item Item, consume Consume, rendering *Rendering, limit int, program string) string {
	return ItemTextAt(item, consume, rendering, limit, program, item.CreatedAt)
}

// ItemTextAt is like [ItemText], but for a pull at the Unix time now. The text of an old message includes its age
// (SES-12).
func ItemTextAt(item Item, consume Consume, rendering *Rendering, limit int, program string, now int64) string {
	if rendering == nil {
		return defaultText(item, limit, program, now)
	}
	if rendering.Err != "" {
		return defaultText(item, limit, program, now) + " (template error: " + errorText(rendering.Err) + ")"
	}
	text := Strip(rendering.Text)
	if text == "" {
		return defaultText(item, limit, program, now)
	}
	tag := Tag(item.Queue, item.ID)
	if consume == OnAck {
		text = tag + " " + text
	}
	return escapeForgedLines(text, tag)
}

func errorText(text string) string {
	text = strings.Join(strings.Fields(Strip(text)), " ")
	return domain.Truncate(text, maxTemplateError)
}

// escapeForgedLines keeps the text of an item from imitating tundish's own output. It puts a
// backslash before every line that looks like the first line of a hook's mail, a status line, a tag
// or the first line of a message. A first line that begins with own, the item's real tag, is left
// alone (PULL-16).
func escapeForgedLines(text, own string) string {
	lines := strings.Split(text, "\n")
	for i, line := range lines {
		if i == 0 && strings.HasPrefix(line, own) {
			continue
		}
		if looksForged(line) {
			lines[i] = `\` + line
		}
	}
	return strings.Join(lines, "\n")
}

// looksForged reports whether line looks like a line that only tundish writes. Invisible
// characters are ignored.
func looksForged(line string) bool {
	line = strings.TrimLeftFunc(strings.Map(dropInvisible, line), unicode.IsSpace)
	return looksLikeStatus(line) || beginsWithTag(line) || looksLikeMessageHeader(line) || looksLikeHookIntro(line)
}

// dropInvisible is a mapping for [strings.Map] that removes invisible characters.
func dropInvisible(r rune) rune {
	if r < utf8.RuneSelf {
		return r
	}
	if unicode.In(r, unicode.Cf, unicode.Variation_Selector, unicode.Other_Default_Ignorable_Code_Point) {
		return -1
	}
	return r
}

// looksLikeStatus reports whether line looks like a status line, in any case and spacing.
func looksLikeStatus(line string) bool { return beginsWith(line, "tundish", ":", "subscription", "=") }

// looksLikeHookIntro reports whether line looks like the line with which a hook introduces mail (HOOK-6).
func looksLikeHookIntro(line string) bool {
	return beginsWith(line, "mail", "from", "the", "tundish", "inbox")
}

// beginsWith reports whether line begins with the words, in any case and spacing.
func beginsWith(line string, words ...string) bool {
	for _, word := range words {
		if len(line) < len(word) || !strings.EqualFold(line[:len(word)], word) {
			return false
		}
		line = strings.TrimLeftFunc(line[len(word):], unicode.IsSpace)
	}
	return true
}

// beginsWithTag reports whether line begins with [any text#digits].
func beginsWithTag(line string) bool {
	if !strings.HasPrefix(line, "[") {
		return false
	}
	for {
		_, rest, found := strings.Cut(line, "#")
		if !found {
			return false
		}
		end := strings.TrimLeft(rest, "0123456789")
		if len(end) < len(rest) && strings.HasPrefix(end, "]") {
			return true
		}
		line = rest
	}
}

// Program is the default program name in suggested commands.
const Program = "tundish"

// Cut shortens text to at most size bytes, without splitting a character. If the text is shortened, it ends with show,
// the command that prints the whole item (PULL-9). Text that already fits is returned unchanged.
func Cut(text string, size int, show string) string {
	if len(text) <= size {
		return text
	}
	pointer := " … " + show
	return domain.Truncate(text, max(0, size-len(pointer))) + pointer
}
