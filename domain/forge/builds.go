package forge

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/tundish-go/tundish/internal/domain/quote"
)

// buildState is the state of a branch's checks.
type buildState struct {
	Pushed   int64             `json:"pushed,omitempty"`   // when the head was first seen
	Reported map[string]string `json:"reported,omitempty"` // the attempt of each red check
	Open     []openItem        `json:"open,omitempty"`
	Broken   []string          `json:"broken,omitempty"` // groups that failed since all was green
	Held     openItem          `json:"held,omitzero"`    // the item about checks that wait for approval
	// Streaks is by check. It is nil only if an earlier release has stored the state. That one
	// knows only Wakes, which is the longest streak.
	Streaks map[string]streak `json:"streaks,omitzero"`
	Wakes   int               `json:"wakes,omitempty"`

	Shared map[string]sharedFailure `json:"shared,omitempty"` // by check
}

// openItem is an item that has not been withdrawn.
type openItem struct {
	Item   int64    `json:"item"`
	Checks []string `json:"checks"`
}

func (c *Change) updateBuilds(old State, look Look) {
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
	// An earlier release forgets what it cannot see. Beside it, that would be news at each look.
	forgotten := old.Builds.Streaks == nil && look.Head == old.Head
	var newFailures []Check
	for _, check := range look.Checks {
		attempt, known := b.Reported[check.id()]
		if check.Result == Red && (!known || attempt != check.Attempt && !check.Copied) {
			b.Reported[check.id()] = check.Attempt
			wasOvertaken := look.Details.StoredByEarlierRelease && look.Details.Overtaken[check.Group] && look.Head == old.Head
			if !wasOvertaken && (!forgotten || !look.toleratesFailure(check)) {
				newFailures = append(newFailures, check)
			}
		}
	}
	b.Streaks = continuingStreaks(old, look)
	b.Shared = stillShared(old.Builds.Shared, look)
	if toReport := b.compareWithBase(look, newFailures); len(toReport) > 0 {
		c.reportFailures(look, toReport)
	}
	c.Verdict = b.computeVerdict(look, old.Pulls)

	recovery, hasRecovered := look.recoveryMail(c.Verdict)
	hasRecovered = hasRecovered && len(b.Broken) > 0
	if hasRecovered {
		c.Mail = append(c.Mail, recovery)
	}
	if hasRecovered || look.Head == "" { // a later branch of this name starts afresh
		b.Broken = nil
		clear(b.Streaks)
	}
	b.Wakes = longestStreak(b.Streaks)
	c.updateApprovals(look, look.Head != old.Head, forgotten)
}

// toleratesFailure reports whether a check's group has passed as a whole, as with continue-on-error.
func (l Look) toleratesFailure(check Check) bool {
	return slices.ContainsFunc(l.Checks, func(whole Check) bool { return whole.Group == check.Group && whole.Key == "" && whole.Result == Green })
}

// updateApprovals reports the checks that have begun to wait for approval, and withdraws that when it is over.
func (c *Change) updateApprovals(look Look, pushed, suppressMail bool) {
	held := &c.state.Builds.Held
	var ids, names []string
	var url string
	isNew := false
	for _, check := range look.Checks {
		if check.Held {
			ids, names, url = append(ids, check.id()), append(names, quote.Name(check.Name)), check.URL
			isNew = isNew || pushed || !slices.Contains(held.Checks, check.id())
		}
	}
	if !isNew && len(ids) > 0 {
		return
	}
	if held.Item != 0 {
		c.Withdraw = append(c.Withdraw, held.Item)
	}
	if *held = (openItem{Checks: ids}); isNew && !suppressMail {
		text := "a person must approve " + nameList(slices.Compact(names)) + " " + look.place() + ". " + quote.Address(url)
		c.Mail = append(c.Mail, look.mail("approval", cmp.Or(url, look.URL), false, strings.TrimSpace(text)))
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

func (c *Change) reportFailures(look Look, failures []redCheck) {
	b, wake := &c.state.Builds, false
	for _, check := range failures {
		c.failedChecks = append(c.failedChecks, check.id())
		if !look.Default || look.isUser(look.Pusher) && !check.Unprompted {
			next := b.Streaks[check.id()].withFailure(look.Head)
			b.Streaks[check.id()], wake = next, wake || next.length() <= maxWakes
		}
		if !slices.Contains(b.Broken, check.Group) {
			b.Broken = append(slices.Clip(b.Broken), check.Group)
		}
	}
	c.Mail = append(c.Mail, look.failureMail(failures, wake))
}

func (l Look) isUser(login string) bool { return login != "" && strings.EqualFold(login, l.User) }
