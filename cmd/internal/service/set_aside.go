package service

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/tundish-go/tundish/cmd/internal/builds"
	rules "github.com/tundish-go/tundish/cmd/internal/domain/session"
	"github.com/tundish-go/tundish/cmd/internal/domain/waiting"
	"github.com/tundish-go/tundish/cmd/internal/session"
	"github.com/tundish-go/tundish/domain"
)

// Work says which branch or plain stop a finding is about. Only a finding that has one can be set aside (SEE-7).
type Work struct {
	EntryID string // changes with the commit and the reason, or with the last words of a plain stop
	Branch  session.Upstream
	Name    string // the shortest name that only this branch has among the findings
}

// buildReport is what the user is told about the watched branches.
type buildReport struct {
	branches         []builds.BranchStatus
	listed, setAside []Finding
}

func readBuildReport(ctx context.Context, watched *builds.Builds) (buildReport, error) {
	branches, found, err := watched.Report(ctx)
	if len(found) == 0 {
		return buildReport{branches: branches}, err
	}
	return buildReportOf(branches, found, watched.Sessions.SetAside()), err
}

// buildReportOf converts the findings, and separates those that are set aside.
func buildReportOf(branches []builds.BranchStatus, found []builds.Finding, aside rules.SetAside) buildReport {
	report := buildReport{branches: branches}
	for i, finding := range findingsOf(found) {
		if branch := found[i].Branch; branch.Repo != "" {
			finding.Work = Work{EntryID: entryID(found[i], branches), Branch: branch, Name: shortestName(branch, found)}
		}
		if finding.Work.EntryID != "" && slices.Contains(aside, finding.Work.EntryID) {
			report.setAside = append(report.setAside, finding)
		} else {
			report.listed = append(report.listed, finding)
		}
	}
	return report
}

// entryID returns Work.EntryID. The alert about a muted check has no wait, so it gets its branch's commit.
func entryID(finding builds.Finding, branches []builds.BranchStatus) string {
	commit := finding.Wait.Commit
	if i := slices.IndexFunc(branches, func(b builds.BranchStatus) bool { return b.Same(finding.Branch) }); i >= 0 {
		commit = cmp.Or(commit, branches[i].Head)
	}
	return rules.EntryID(builds.BranchKey(finding.Branch), commit, string(cmp.Or(finding.Wait.Reason, waiting.Muted)))
}

// branchNames returns the ways to name a branch, the shortest first. Git allows no colon in a branch.
func branchNames(u session.Upstream) []string {
	return []string{u.Branch, u.Repo + ":" + u.Branch, u.Server + "/" + u.Repo + ":" + u.Branch}
}

func shortestName(branch session.Upstream, found []builds.Finding) (name string) {
	isNamesake := func(other builds.Finding) bool {
		return !other.Branch.Same(branch) && slices.Contains(branchNames(other.Branch), name)
	}
	for _, name = range branchNames(branch) {
		if !slices.ContainsFunc(found, isNamesake) {
			break
		}
	}
	return name
}

// IsSetAside reports whether a branch has entries, and the user has set them all aside.
func (status *Status) IsSetAside(branch session.Upstream) bool {
	isAboutBranch := func(f Finding) bool { return f.Work.Branch.Same(branch) }
	return slices.ContainsFunc(status.SetAside, isAboutBranch) && !slices.ContainsFunc(status.NeedsUser, isAboutBranch)
}

// SetAside takes entries out of what needs the user, or puts them back if isAside is false. name is that
// of a branch, for all its entries, or one Work.EntryID. The caller must be sure that a person asks.
func (s *Service) SetAside(ctx context.Context, name string, isAside bool) error {
	report, err := readBuildReport(ctx, s.Builds)
	if err != nil {
		return err
	}
	ids := []string{name} // a stop that has ended meanwhile has another id, so nothing newer is hidden
	if !strings.HasPrefix(name, stopEntryPrefix) {
		if ids, err = report.entriesCalled(name); err != nil {
			return err
		}
	}
	return s.Sessions.EditSetAside(ctx, func(set rules.SetAside) rules.SetAside {
		if isAside {
			return set.With(ids)
		}
		return set.Without(ids)
	})
}

// entriesCalled returns the ids of the entries that a name selects. They must be about exactly one branch.
func (r buildReport) entriesCalled(name string) (ids []string, err error) {
	matching, all := map[string]bool{}, map[string]bool{}
	for _, finding := range slices.Concat(r.listed, r.setAside) {
		work := finding.Work
		if work.EntryID == "" {
			continue
		}
		all[work.Name] = true
		if name == work.EntryID || slices.Contains(branchNames(work.Branch), name) {
			ids, matching[work.Name] = append(ids, work.EntryID), true
		}
	}

	list := func(names map[string]bool) string { return strings.Join(slices.Sorted(maps.Keys(names)), ", ") }
	switch len(matching) {
	case 1:
		return ids, nil
	case 0:
		return nil, &domain.Error{
			Code: domain.NotFound, Text: fmt.Sprintf("no entry is about the branch %q", domain.Shorten(name)),
			Remedy: "the branches with an entry are: " + cmp.Or(list(all), "none"),
		}
	}
	return nil, &domain.Error{Code: domain.Invalid, Text: fmt.Sprintf("several branches are called %q", domain.Shorten(name)), Remedy: "use one of " + list(matching)}
}
