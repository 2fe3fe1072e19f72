package forge

import (
	"crypto/sha256"
	"fmt"
	"strings"
)

// How many seconds a change must last before it is mail.
const (
	editTime  = 120 // apps report their progress by edits
	queueTime = 25  // a merge leaves the queue too, a moment before it shows
)

// settling follows a value whose changes are mail only if they last.
type settling struct {
	Told  string `json:"told,omitempty"`
	Next  string `json:"next,omitempty"` // the value since Since, unless that is 0
	Since int64  `json:"since,omitempty"`
}

// see takes the value at a time, and reports whether a change has now lasted for wait seconds.
func (s settling) see(value string, now, wait int64) (settling, bool) {
	switch {
	case value == s.Told:
		return settling{Told: value}, false
	case value != s.Next || s.Since == 0 || s.Since > now:
		return settling{s.Told, value, now}, false
	case now-s.Since < wait:
		return s, false
	}
	return settling{Told: value}, true
}

// edits follows what a person sees of the plain comments of trusted apps, since some write their
// review into a placeholder (WATCH-8.5).
func (c *Change) edits(was map[string]settling, look Look, p Pull, trust []string) map[string]settling {
	now := map[string]settling{}
	for _, r := range p.Comments {
		edit, known := was[r.ID]
		if known && r.Author == "" { // the look has no words of it, because nothing has changed
			now[r.ID] = settling{Told: edit.Told}
		}
		if !strings.HasSuffix(r.Author, "[bot]") || !listed(trust, r.Author) {
			continue
		}
		text := visible(r.Body)
		sum := fmt.Sprintf("%.6x", sha256.Sum256([]byte(text)))
		if !known {
			edit.Told = sum
		}
		var settled bool
		if now[r.ID], settled = edit.see(sum, look.Time, editTime); settled && text != "" {
			r.Verdict = "edited its comment on"
			c.Mail = append(c.Mail, post{Remark: r, kind: "comment"}.mail(look, p, trust)...)
		}
	}
	return now
}

// dequeued tells that the merge queue has taken out a pull request that is still open. A removal
// before the head was first seen is about an older one (WATCH-12.1).
func (c *Change) dequeued(was settling, look Look, p Pull) settling {
	if p.Closed || p.Dequeued <= c.state.Builds.Pushed {
		return settling{Told: was.Told}
	}
	now, settled := was.see(fmt.Sprint(p.Dequeued), look.Time, queueTime)
	if settled {
		c.Mail = append(c.Mail, look.queueMail(p))
	}
	return now
}
