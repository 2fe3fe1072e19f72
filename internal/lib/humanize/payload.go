package humanize

import (
	"bytes"
	"encoding/json"
	"strings"

	"github.com/tundish-go/tundish/domain"
)

// PayloadText returns the text of a payload that is a string, and otherwise its JSON. A blank string keeps its
// quotes, since nothing would be seen of it. The result is not escaped, and has at most size bytes (ASK-3.3).
func PayloadText(payload []byte, size int) string {
	if text, isString := StringOf(payload, size); isString && strings.TrimSpace(text) != "" {
		return text
	}
	return domain.Truncate(string(payload[:min(len(payload), size+1)]), size)
}

// StringOf returns up to size bytes of the text of a JSON string. Its cost does not depend on the string's length.
func StringOf(payload []byte, size int) (text string, isString bool) {
	const longestEscape = len(`\u0000`)
	payload = bytes.TrimSpace(payload)
	if len(payload) < 2 || payload[0] != '"' {
		return "", false
	}
	end := min(len(payload)-1, (size+3)*longestEscape)
	for cut := end; cut > max(0, end-longestEscape); cut-- { // the end may be within an escape
		if json.Unmarshal(append(payload[:cut:cut], '"'), &text) == nil {
			return domain.Truncate(text, size), true
		}
	}
	return "", false
}

// Payload returns the beginning of a payload as one escaped line: the text of a string, and otherwise its JSON.
func Payload(payload []byte) string {
	const size = 200
	text := PayloadText(payload, 2*size)
	if len(text) > size {
		text = domain.Truncate(text, size) + "…"
	}
	return domain.Escape(strings.Join(strings.Fields(text), " "))
}
