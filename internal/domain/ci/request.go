// Package ci decides when a session that has asked for the result of a commit's checks gets
// its answer, and what that says (WATCH-10). Times are Unix seconds.
package ci

import (
	"fmt"
	"hash/fnv"
	"slices"

	"github.com/tundish-go/tundish/domain/forge"
)

// Deadline is how many seconds a request waits at most.
const Deadline = 3600

// A forge does not say that no further check will start. So the checks must stay as they are for
// one Facts.Quiet, and for this many if something is missing.
const (
	awaitPush   = 2
	awaitChecks = 5
)

// Branch is a branch on a server, as a session knows it.
type Branch struct{ Host, Repo, Branch string }

// Request is stored where any sandbox can write. So its branch only selects among those that are
// watched anyway.
type Request struct {
	Branch Branch `json:"branch"`
	Commit string `json:"commit"`
	Asked  int64  `json:"asked"`
	Signs  string `json:"signs,omitempty"` // of what the last look found
	Since  int64  `json:"since,omitempty"` // when a look first found that
}

// History is what earlier looks at a branch tell about its head.
type History struct {
	Head   string   `json:"head,omitempty"`
	Groups []string `json:"groups,omitempty"` // of its checks
	Before []string `json:"before,omitempty"` // those of the last commit before it that had any
	Woke   int64    `json:"woke,omitempty"`   // when a failure last woke a session
}

// After returns the history after a look that gave some mail.
func (h History) After(look forge.Look, mail []forge.Mail) History {
	if look.Head != h.Head {
		if h.Head, h.Woke = look.Head, 0; len(h.Groups) > 0 {
			h.Before = h.Groups
		}
	}
	h.Groups = nil
	for _, c := range look.Checks {
		if !c.Unprompted && !slices.Contains(h.Groups, c.Group) {
			h.Groups = append(h.Groups, c.Group)
		}
	}
	if slices.ContainsFunc(mail, func(m forge.Mail) bool { return m.Kind == "failed" && m.Wake && m.SHA == look.Head }) {
		h.Woke = look.Time
	}
	return h
}

// Facts are what a round of the poller knows about the branch of a request.
type Facts struct {
	Now, Quiet int64
	Trouble    string      // why the branch will not be seen soon
	Look       *forge.Look // nil if there was none in this round
	History    History
	Muted      bool // a check has failed too often to wake
	Leads      bool // the news of the branch goes to the session that has asked
}

// Answer ends a request. One that does not wake comes with the branch's news.
type Answer struct {
	Text string // empty if the session has heard all there is
	Wake bool
}

// Next returns the answer to a request. If that is nil, the request goes on as it is returned.
func (r Request) Next(f Facts) (Request, *Answer) {
	late := f.Now-r.Asked >= Deadline || r.Asked-f.Now >= Deadline
	switch {
	case f.Trouble != "":
		return r, r.unknown(f.Trouble)
	case f.Look == nil && late:
		return r, r.unknown("GitHub cannot be asked now")
	case f.Look == nil:
		return r, nil
	}
	found, signs := tallyOf(f.Look.Checks), "another head"
	if f.Look.Head == r.Commit {
		signs = signsOf(f.Look.Checks)
	}
	if signs != r.Signs || r.Since > f.Look.Time {
		r.Signs, r.Since = signs, f.Look.Time
	}
	quiet := (f.Look.Time - r.Since) / max(1, f.Quiet)
	missing := slices.ContainsFunc(f.History.Before, func(group string) bool { return !slices.Contains(f.History.Groups, group) })
	switch {
	case f.Look.Head != r.Commit:
		if quiet >= awaitPush {
			return r, r.elsewhere(f.Look.Head)
		}
	case f.Leads && f.History.Woke >= r.Asked:
		return r, r.told(found)
	case len(found.running) > 0:
		if late {
			return r, r.unfinished(found)
		}
	case quiet >= awaitChecks, quiet >= 1 && !missing && !found.empty():
		return r, r.finished(found, f)
	}
	return r, nil
}

// signsOf returns a text that changes when a check starts or ends.
func signsOf(checks []forge.Check) string {
	var sum uint64
	for _, c := range checks {
		if !c.Unprompted {
			one := fnv.New64a()
			_, _ = fmt.Fprintln(one, c.Group, c.Key, c.Attempt, c.Result, c.Stopped) // it never fails
			sum += one.Sum64()
		}
	}
	return fmt.Sprintf("%x", sum)
}
