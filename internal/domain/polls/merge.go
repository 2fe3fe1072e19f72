package polls

import (
	"cmp"
	"slices"
	"strings"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/forge"
	"github.com/tundish-go/tundish/internal/domain/verdict"
)

const (
	maxMergeSeconds  = 7 * 24 * 3600 // how long a merge is watched at most
	maxUnreadSeconds = 10 * 60       // how long its checks may be unreadable before the user is told
	maxExcerptBytes  = 600
)

// Merge is the merge of the user's pull request, while its checks on the base branch have not passed
// (SEE-4.13). The zero value means that there is nothing to watch. Its texts are not escaped.
type Merge struct {
	Pull   int    `json:"pull"`
	Title  string `json:"title,omitempty"`
	Base   string `json:"base"`
	Commit string `json:"commit"` // of the base; empty until that is known
	At     int64  `json:"at"`     // when a poll first saw the merge
	// RedBefore has the checks that failed on the base before the merge, as JobNames returns them.
	RedBefore []string `json:"red_before,omitempty"`

	Running []string `json:"running,omitempty"`
	Waiting []string `json:"waiting,omitempty"` // for a person's approval
	Failed  []string `json:"failed,omitempty"`  // and not seen to pass on the base since
	Excerpt string   `json:"excerpt,omitempty"` // of the log of the first of Failed
	Since   int64    `json:"since"`             // when Running last changed
	IsStuck bool     `json:"stuck,omitempty"`   // its checks have stood still, or been unreadable, for too long

	UnreadSince int64 `json:"unread_since,omitempty"` // set while not all of its checks can be read
}

// IsWatched reports whether there is a merge whose checks have not passed.
func (m Merge) IsWatched() bool { return m.At != 0 }

// MergeAfter returns the merge to watch after the next poll, which publishes mail. A merge into another
// pull request is left to that one, and a contribution to its maintainers.
func (s Summary) MergeAfter(look forge.Look, mail []forge.Mail) Merge {
	i := slices.IndexFunc(look.Pulls, func(pull forge.Pull) bool {
		isNews := slices.ContainsFunc(mail, func(m forge.Mail) bool { return m.Kind == "closed" && m.Pull == pull.Number })
		return isNews && pull.Merged && !isForeign(pull, look.User)
	})
	isContribution := s.Open.InParent && s.Open.MayMerge != verdict.Allowed
	if i < 0 || isContribution || s.Open.Below.IsOpen() {
		return s.Merge
	}

	pull := look.Pulls[i]
	merge := Merge{Pull: pull.Number, Base: pull.Base, Commit: pull.Details.MergeCommit, At: look.Time, Since: look.Time}
	if s.Pull == pull.Number {
		merge.Title = s.Open.Title
	}
	if last := s.LastComplete().Verdict; !last.BaseIsRepaired {
		merge.RedBefore = JobNames(last.FailedOnBase)
	}
	return merge
}

// JobNames returns the sorted names of checks without the events that Gitea appends, so that a job has the same
// name in a pull request and on its base.
func JobNames(checks []string) (names []string) {
	for _, name := range checks {
		names = append(names, strings.TrimSuffix(strings.TrimSuffix(name, " (push)"), " (pull_request)"))
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// Base gives access to the branch that a pull request was merged into.
type Base struct {
	// Read returns the checks of a commit, or of the head if commit is empty. ok is false if none can be read.
	Read func(commit string) (look forge.Look, ok bool)
	// QuietSeconds is how long a result must stay the same, and StartSeconds how long the first check may take to appear.
	QuietSeconds, StartSeconds int64
}

// AfterPoll returns the merge after one more poll, or the zero value once there is nothing left to watch.
func (m Merge) AfterPoll(base Base, now int64) Merge {
	if now-m.At > maxMergeSeconds {
		return Merge{}
	}
	if len(m.Failed) > 0 {
		return m.withHeadOf(base)
	}
	look, ok := base.Read(m.Commit)
	if !ok || look.Details.Lacks(verdict.OfChecks) {
		return m.afterGap(look, now)
	}

	v := verdictOf(look)
	if !slices.Equal(v.Running, m.Running) || m.Since > now {
		m.Since = now
	}
	m.Commit, m.Running, m.Waiting = look.Head, v.Running, v.Waiting
	m.IsStuck = len(m.Running) > 0 && now-m.Since >= maxStillSeconds
	m.Failed, m.UnreadSince = m.newFailures(v), 0

	secondsToSettle := base.StartSeconds
	if v.HasResult() {
		secondsToSettle = base.QuietSeconds
	}
	hasSettled := len(m.Running)+len(m.Waiting) == 0 && now-m.Since >= secondsToSettle
	switch {
	case len(m.Failed) > 0:
		m.Excerpt = excerptOf(look, m.Failed[0])
		return m.withHeadOf(base)
	case hasSettled:
		return Merge{}
	case len(v.Cancelled)+len(m.Waiting) > 0, m.IsStuck:
		return m.withHeadOf(base)
	}
	return m
}

// afterGap returns the merge after a poll that has read only some of its checks, or none. A red job counts all the same.
// A red run whose jobs are unknown does not, because no check of that name would ever be seen to pass.
func (m Merge) afterGap(look forge.Look, now int64) Merge {
	look.Checks = slices.DeleteFunc(slices.Clone(look.Checks), func(check forge.Check) bool { return check.Key == "" })
	if m.Failed = m.newFailures(verdictOf(look)); len(m.Failed) > 0 {
		m.Commit, m.Excerpt = look.Head, excerptOf(look, m.Failed[0])
	}
	m.UnreadSince = min(cmp.Or(m.UnreadSince, now), now) // the clock may have gone back
	m.IsStuck = now-m.UnreadSince >= maxUnreadSeconds
	return m
}

// newFailures returns the red checks of a verdict that are not known to have failed before the merge.
func (m Merge) newFailures(v verdict.Verdict) []string {
	return slices.DeleteFunc(v.AllFailed(), func(name string) bool { return slices.Contains(m.RedBefore, JobNames([]string{name})[0]) })
}

// withHeadOf returns a merge that will not pass by itself, in the light of the base's head. A failure is over
// once its check passes there. A merge that has not failed is overtaken by a later commit, whose checks
// speak for it if its own were cancelled.
func (m Merge) withHeadOf(base Base) Merge {
	head, ok := base.Read("")
	switch {
	case !ok, head.Details.Lacks(verdict.OfChecks):
		return m
	case len(m.Failed) > 0:
		passed := verdictOf(head).Succeeded
		m.Failed = slices.DeleteFunc(slices.Clone(m.Failed), func(name string) bool { return slices.Contains(passed, name) })
		if len(m.Failed) == 0 || head.Head == "" {
			return Merge{}
		}
	case head.Head == m.Commit:
	case len(m.Waiting) > 0, m.IsStuck:
		return Merge{}
	default:
		m.Commit, m.Since = head.Head, head.Time
	}
	return m
}

// verdictOf returns the verdict of a commit that has no history, without reading a log.
func verdictOf(look forge.Look) verdict.Verdict {
	look.Checks, look.Details = slices.Clone(look.Checks), verdict.Details{DropsUnprompted: true}
	for i := range look.Checks {
		look.Checks[i].Cause = nil
	}
	return forge.Next(forge.State{}, look, nil).Verdict
}

// excerptOf returns the lines that explain the failure of a check, or "".
func excerptOf(look forge.Look, name string) string {
	for _, check := range look.Checks {
		if check.Name == name && check.Result == forge.Red && check.Cause != nil {
			return domain.Truncate(strings.TrimSpace(check.Cause(maxExcerptBytes)), maxExcerptBytes)
		}
	}
	return ""
}
