package service

import (
	"fmt"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/cmd/internal/builds"
	"github.com/tundish-go/tundish/cmd/internal/domain/waiting"
	"github.com/tundish-go/tundish/cmd/internal/session"
)

func entryAbout(server, repo, commit string, reason waiting.Reason) builds.Finding {
	branch := session.Upstream{Server: server, RealServer: server, Repo: repo, Branch: "fix"}
	return builds.Finding{Branch: branch, Wait: waiting.Wait{Commit: commit, Reason: reason}}
}

// Rules: SEE-7.1
func TestEntryStaysAsideUntilItsCommitOrReasonChanges(t *testing.T) {
	red := entryAbout("a.test", "me/app", "1", waiting.Failed)
	aside, err := buildReportOf(nil, []builds.Finding{red}, nil).entriesCalled("fix")
	if err != nil {
		t.Fatal(err)
	}
	others := []builds.Finding{
		entryAbout("a.test", "me/app", "2", waiting.Failed), entryAbout("a.test", "me/app", "1", waiting.Conflict),
		entryAbout("a.test", "me/blog", "1", waiting.Failed), entryAbout("b.test", "me/app", "1", waiting.Failed), {Text: "no login"},
	}
	report := buildReportOf(nil, append(others, red), aside)
	if len(report.setAside) != 1 || report.setAside[0].Work.EntryID != aside[0] || len(report.listed) != len(others) {
		t.Errorf("these are set aside: %+v", report.setAside)
	}
}

// Rules: SEE-7.2
func TestNamesakesNeedTheirRepositoryOrServer(t *testing.T) {
	report := buildReportOf(nil, []builds.Finding{
		entryAbout("a.test", "me/app", "1", waiting.Failed), entryAbout("b.test", "me/app", "1", waiting.Failed),
		entryAbout("a.test", "me/blog", "1", waiting.Failed), entryAbout("a.test", "me/blog", "2", waiting.Ready), {Text: "no login"},
	}, nil)
	for name, want := range map[string]string{
		"fix":               "use one of a.test/me/app:fix, b.test/me/app:fix, me/blog:fix",
		"me/app:fix":        "several branches",
		"b.test/me/app:fix": "1 <nil>",
		"me/blog:fix":       "2 <nil>",
		"":                  "no entry",
	} {
		if ids, err := report.entriesCalled(name); !strings.Contains(fmt.Sprint(len(ids), err), want) {
			t.Errorf("%q selects %q (%v), want %q", name, ids, err, want)
		}
	}
}
