package service

import (
	"context"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/builds"
	"github.com/tundish-go/tundish/cmd/internal/domain/waiting"
	"github.com/tundish-go/tundish/internal/lib/humanize"
)

// BuildFindings returns the findings about builds: why a forge cannot be polled, and which branches
// wait for the user, unless they are set aside (SEE-4).
func BuildFindings(ctx context.Context, watched *builds.Builds) ([]Finding, error) {
	report, err := readBuildReport(ctx, watched)
	return report.listed, err
}

func findingsOf(found []builds.Finding) (findings []Finding) {
	for _, f := range found {
		finding := Finding{
			About: AboutPoller, Weight: Attention, Text: f.Text, Remedy: f.Remedy, Command: f.Command, Agent: f.Agent,
			Key: f.Key, Topic: f.Topic, Once: f.Once, Flickers: f.Flickers, Wait: f.Wait, IsTooNewToNotify: f.Wait.Notice.IsTooNew,
		}
		if f.Agent != "" || f.Wait.Reason != "" {
			finding.About = AboutBuild
		}
		if f.IsWrong {
			finding.Weight = Wrong
		}
		findings = append(findings, finding)
	}
	return findings
}

// BranchInfo is a watched branch as JSON output shows it (SEE-1.10).
type BranchInfo struct {
	Agent     string   `json:"agent"`
	Host      string   `json:"host"`
	Repo      string   `json:"repo"`
	Branch    string   `json:"branch"`
	Commit    string   `json:"commit,omitempty"`
	Checks    string   `json:"checks,omitempty"`
	Failed    []string `json:"failed,omitempty"`
	Pull      int      `json:"pull,omitempty"`
	PullURL   string   `json:"pull_url,omitempty"`
	PullState string   `json:"pull_state,omitempty"`

	WaitsFor string `json:"waits_for" jsonschema:"agent, checks, reviewer, merge queue, base, user, author, nothing or unknown"`
	Reason   string `json:"reason,omitempty"`
	Since    int64  `json:"since,omitempty"`
	Text     string `json:"text,omitempty"`
	Next     string `json:"next,omitempty" jsonschema:"a command or a link for the user"`
	SeenAt   int64  `json:"seen_at,omitempty"`
}

// BranchInfoOf converts a branch for JSON output.
func BranchInfoOf(b builds.BranchStatus) BranchInfo {
	return BranchInfo{
		Agent: b.Agent(), Host: b.Server, Repo: b.Repo, Branch: b.Branch, Commit: b.Head, Checks: b.Checks, Failed: b.Failed,
		Pull: b.Pull, PullURL: b.PullURL, PullState: b.PullState,
		WaitsFor: string(b.Wait.For), Reason: string(b.Wait.Reason), Since: b.Wait.Since, Text: b.Wait.Text, Next: b.Wait.Command, SeenAt: b.SeenAt,
	}
}

// IsWorthShowing reports whether a person wants to see a branch. Only a closed session's branch that has
// neither a pull request nor anything to wait for is not.
func IsWorthShowing(b builds.BranchStatus) bool {
	return b.Session != nil || b.Wait.For != waiting.Nothing
}

// StalenessText says how old the knowledge of the closed sessions' branches is, or returns "" if none is
// shown. Those are polled rarely, and not at all while no session is open (WATCH-14.6).
func StalenessText(branches []builds.BranchStatus, now time.Time) string {
	var oldest int64
	for _, b := range branches {
		if b.Session == nil && IsWorthShowing(b) && b.SeenAt != 0 && (oldest == 0 || b.SeenAt < oldest) {
			oldest = b.SeenAt
		}
	}
	if oldest == 0 {
		return ""
	}
	return "The branches of closed agents were last seen " + humanize.Span(max(1, now.Unix()-oldest)) + " ago."
}
