package forge

import (
	"maps"
	"slices"
	"strings"
)

const (
	// maxWakes is how often failures of a branch wake without a green run (WATCH-9).
	maxWakes = 5
	// startTime is how many seconds a workflow may take to appear after a push.
	startTime = 5 * 60
)

// builds is the state of a branch's checks.
type builds struct {
	Pushed   int64             `json:"pushed,omitempty"`   // when the head was first seen
	Reported map[string]string `json:"reported,omitempty"` // the attempt of each red check
	Open     []failure         `json:"open,omitempty"`
	Broken   []string          `json:"broken,omitempty"` // groups that failed since all was green
	Wakes    int               `json:"wakes,omitempty"`
}

// failure is an item that has not been withdrawn.
type failure struct {
	Item   int64    `json:"item"`
	Checks []string `json:"checks"`
}

// Muted reports whether further failures wake nobody (WATCH-9).
func (s State) Muted() bool { return s.Builds.Wakes >= maxWakes }

func (c *Change) builds(old State, look Look) {
	b := &c.state.Builds
	if look.Head != old.Head {
		b.Pushed, b.Reported = look.Time, nil
	}
	b.Reported, b.Open = stillRed(b.Reported, look.Checks), nil
	for _, f := range old.Builds.Open {
		if slices.ContainsFunc(f.Checks, func(id string) bool { _, red := b.Reported[id]; return red }) {
			b.Open = append(b.Open, f)
		} else {
			c.Withdraw = append(c.Withdraw, f.Item)
		}
	}
	var news []Check
	for _, check := range look.Checks {
		attempt, known := b.Reported[check.id()]
		if check.Result == Red && (!known || attempt != check.Attempt && !check.Copied) {
			b.Reported[check.id()] = check.Attempt
			news = append(news, check)
		}
	}
	switch {
	case look.Head == "": // a later branch of this name starts afresh
		b.Broken, b.Wakes = nil, 0
	case len(news) > 0:
		c.fail(look, news)
	case len(b.Broken) > 0 && b.green(look):
		b.Broken, b.Wakes = nil, 0
		c.Mail = append(c.Mail, look.mail("passed", look.URL, false, "all checks passed "+look.place()+"."))
	}
}

// stillRed returns the reported checks that are not known to be over. A group that is missing
// from one answer stays red, so that it is neither withdrawn nor reported twice.
func stillRed(reported map[string]string, checks []Check) map[string]string {
	listed, red := map[string]bool{}, map[string]bool{}
	for _, check := range checks {
		listed[check.Group], red[check.id()] = true, check.Result == Red
	}
	still := map[string]string{}
	maps.Copy(still, reported)
	maps.DeleteFunc(still, func(id, _ string) bool {
		group, _, _ := strings.Cut(id, "\n")
		return listed[group] && !red[id]
	})
	return still
}

func (c *Change) fail(look Look, news []Check) {
	b := &c.state.Builds
	ours := !look.Default
	for _, check := range news {
		c.failed = append(c.failed, check.id())
		ours = ours || look.isUser(look.Pusher) && !check.Unprompted
		if !slices.Contains(b.Broken, check.Group) {
			b.Broken = append(slices.Clip(b.Broken), check.Group)
		}
	}
	wake := ours && !c.state.Muted()
	if wake {
		b.Wakes++
	}
	c.Mail = append(c.Mail, look.failureMail(news, wake))
}

// green reports whether all checks have passed. A quick one can pass before the broken one
// has appeared, so that gets time to start. During a conflict it may never start.
func (b *builds) green(look Look) bool {
	passed, listed := false, map[string]bool{}
	for _, check := range look.Checks {
		if check.Result == Undecided {
			return false
		}
		passed, listed[check.Group] = passed || check.Result == Green, true
	}
	missing := slices.ContainsFunc(b.Broken, func(group string) bool { return !listed[group] })
	blocked := slices.ContainsFunc(look.Pulls, func(p Pull) bool { return !p.Closed && p.Mergeable != Green })
	return passed && len(b.Reported) == 0 && (!missing || !blocked && look.Time-b.Pushed >= startTime)
}

func (l Look) isUser(login string) bool { return login != "" && strings.EqualFold(login, l.User) }
