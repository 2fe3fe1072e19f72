package forge

import (
	"slices"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/domain/quote"
	"github.com/tundish-go/tundish/internal/domain/verdict"
)

// State is what has been reported about a branch. It is stored as JSON. The zero value
// stands before the first look.
type State struct {
	Since  int64               `json:"since,omitempty"` // the first look
	Head   string              `json:"head,omitempty"`
	Builds buildState          `json:"builds,omitzero"`
	Pulls  map[int64]pullState `json:"pulls,omitempty"`
}

// Change is what follows from a look. All of it must be stored together (WATCH-5).
type Change struct {
	Mail     []Mail
	Withdraw []int64 // the items of failures that are over (WATCH-6)
	// Verdict is the judgement of the head. Only tundish's own programs need it, and its type may change.
	Verdict verdict.Verdict `json:"-"`

	state        State
	failedChecks []string // the checks in Mail[0], if that is a failure
}

// Next compares a look with the state, which it does not modify. The logins in trust are
// quoted like members (WATCH-8).
func Next(old State, look Look, trust []string) Change {
	c := Change{state: old}
	c.state.Head = look.Head
	if old.Since == 0 {
		c.state.Since = look.Time
	}
	c.updateBuilds(old, look)
	c.updatePulls(old, look, trust)
	return c
}

// State returns the new state, given the item id of each Mail.
func (c *Change) State(ids []int64) State {
	s := c.state
	if len(c.failedChecks) > 0 {
		s.Builds.Open = append(slices.Clip(s.Builds.Open), openItem{Item: ids[0], Checks: c.failedChecks})
	}
	if i := slices.IndexFunc(c.Mail, func(m Mail) bool { return m.Kind == "approval" }); i >= 0 {
		s.Builds.Held.Item = ids[i]
	}
	return s
}

// Outage records that looks at a branch fail. The zero value means that they work.
type Outage struct {
	Since    int64 `json:"since,omitempty"`
	Reported bool  `json:"reported,omitempty"`
}

// outageGraceSeconds is how many seconds a forge may fail before that is mail.
const outageGraceSeconds = 10 * 60

// Fail returns the outage after another failed look, and the mail that reports it once: at
// once if access was refused, and otherwise after ten minutes. The reason includes the remedy.
func (o Outage) Fail(look Look, refused bool, reason string) (Outage, []Mail) {
	if o.Since == 0 || o.Since > look.Time {
		o.Since = look.Time
	}
	if o.Reported || !refused && look.Time-o.Since < outageGraceSeconds {
		return o, nil
	}
	o.Reported = true
	text := "tundish cannot see builds and reviews of " + quote.Name(look.Branch) + ", and keeps trying: " + domain.Escape(reason)
	return o, []Mail{look.mail("unreachable", look.URL, false, text)}
}
