package web

import (
	"strings"
	"testing"

	"github.com/tundish-go/tundish/cmd/internal/builds"
	"github.com/tundish-go/tundish/cmd/internal/domain/waiting"
	"github.com/tundish-go/tundish/cmd/internal/service"
)

// Rules: WEB-1.4
func TestPullRequestHasOneState(t *testing.T) {
	for _, c := range []struct{ pullState, label, checks, want string }{
		{"open", "approved", "passed", "approved"},
		{"open", "approved", "pending", ""},
		{"open", "open", "pending", ""},
		{"open", "open", "", "open"},
		{"open", "draft", "pending", "draft"},
		{"open", "draft", "failed", ""},
		{"conflict", "conflict", "failed", "has conflicts"},
		{"merged", "", "failed", "merged"},
	} {
		row := branchRow{BranchSummary: builds.BranchSummary{Pull: 7, PullState: c.pullState, Checks: c.checks}, Wait: waiting.Wait{Label: c.label}}
		if c.checks == "failed" {
			row.Failed = []string{"test"}
		}
		if got := row.PullLabel(); got != c.want {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}

// Rules: WEB-1.4
func TestBrokenMergeHasItsOwnTitleAndItsExcerptAsText(t *testing.T) {
	r := newRig(t)
	var b builds.BranchStatus
	b.Repo, b.Branch, b.Pull, b.PullState, b.Open.Title = "me/app", "fix", 8, "open", "New work"
	b.Merge.Pull, b.Merge.Title, b.Merge.Commit = 7, "Old work", "abc"
	const link = "http://localhost/commit/abc"
	finding := service.Finding{
		Text: "#7: main has failed", Work: service.Work{EntryID: "id", Branch: b.Upstream},
		Wait: waiting.Wait{Commit: "abc", Why: "main has failed", Excerpt: "<b>FAIL", Advice: "fix or revert it", Command: link, Link: link},
	}
	var html strings.Builder
	r.must(r.page.pages.ExecuteTemplate(&html, "entry", r.page.newFindingRow(finding, &service.Status{Branches: []builds.BranchStatus{b}}, button{})))
	inOrder(t, html.String(), ">#7 Old work<", ">main has failed<", "&lt;b&gt;FAIL", `href="`+link, "fix or revert it")
}

// Rules: WEB-1.4
func TestPendingChecksAreCalledRunningOnlyIfOneRuns(t *testing.T) {
	for want, running := range map[string][]string{"still running": {"test"}, "": nil} {
		row := branchRow{Wait: waiting.Wait{For: waiting.Checks}}
		row.Checks, row.Verdict.Running = "pending", running
		if got := row.Awaited(); got != want {
			t.Errorf("with %q running: got %q, want %q", running, got, want)
		}
	}
}
