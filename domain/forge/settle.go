package forge

import (
	"crypto/sha256"
	"fmt"
	"strings"
)

// How many seconds a change must last before it is mail.
const (
	editDebounceSeconds  = 120 // apps report their progress by edits
	queueDebounceSeconds = 25  // a merge leaves the queue too, a moment before it shows
)

// debounced follows a value whose changes are mail only if they last.
type debounced struct {
	Told  string `json:"told,omitempty"`
	Next  string `json:"next,omitempty"` // the value since Since, unless that is 0
	Since int64  `json:"since,omitempty"`
}

// observe takes the value at a time, and reports whether a change has now lasted for wait seconds.
func (s debounced) observe(value string, now, wait int64) (debounced, bool) {
	switch {
	case value == s.Told:
		return debounced{Told: value}, false
	case value != s.Next || s.Since == 0 || s.Since > now:
		return debounced{s.Told, value, now}, false
	case now-s.Since < wait:
		return s, false
	}
	return debounced{Told: value}, true
}

// updateEdits follows what a person sees of the plain comments of trusted apps, since some write their
// review into a placeholder (WATCH-8.5).
func (c *Change) updateEdits(was map[string]debounced, look Look, p Pull, trust []string) map[string]debounced {
	now := map[string]debounced{}
	for _, r := range p.Comments {
		edit, known := was[r.ID]
		if known && r.Author == "" { // the look has no words of it, because nothing has changed
			now[r.ID] = debounced{Told: edit.Told}
		}
		if !strings.HasSuffix(r.Author, "[bot]") || !isTrusted(trust, r.Author) {
			continue
		}
		text := visibleText(r.Body)
		sum := fmt.Sprintf("%.6x", sha256.Sum256([]byte(text)))
		if !known {
			edit.Told = sum
		}
		var hasLasted bool
		if now[r.ID], hasLasted = edit.observe(sum, look.Time, editDebounceSeconds); hasLasted && text != "" {
			r.Verdict = "edited its comment on"
			c.Mail = append(c.Mail, post{Remark: r, kind: "comment"}.mail(look, p, trust)...)
		}
	}
	return now
}

// updateQueue tells that the merge queue has taken out a pull request that is still open. A removal
// before the head was first seen is about an older one (WATCH-12.1).
func (c *Change) updateQueue(was debounced, look Look, p Pull) debounced {
	if p.Closed || p.Dequeued <= c.state.Builds.Pushed {
		return debounced{Told: was.Told}
	}
	now, hasLasted := was.observe(fmt.Sprint(p.Dequeued), look.Time, queueDebounceSeconds)
	if hasLasted {
		c.Mail = append(c.Mail, look.queueMail(p))
	}
	return now
}
