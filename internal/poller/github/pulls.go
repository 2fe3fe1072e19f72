package github

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"net/url"
	"slices"
	"strings"

	gh "github.com/google/go-github/v93/github"

	"github.com/tundish-go/tundish/domain/forge"
)

// pull holds the facts of a pull request that are cached.
type pull struct {
	ID              int64
	Number          int
	URL, Head, Base string
	From            repository // the repository of Branch
	Branch          string
	Activity        string       // a text that changes with each review or comment
	Closed, Merged  bool         `json:",omitempty"`
	Mergeable       forge.Result `json:",omitempty"`
}

func pullOf(p *gh.PullRequest) (pull, bool) {
	facts := pull{
		ID:     cmp.Or(p.GetID(), int64(p.GetNumber())),
		Number: p.GetNumber(),
		URL:    p.GetHTMLURL(),
		Head:   p.GetHead().GetSHA(),
		Base:   p.GetBase().GetRef(),
		From:   repositoryOf(p.GetHead().GetRepo()),
		Branch: p.GetHead().GetRef(),
		Closed: p.GetState() == "closed",
	}
	facts.Activity = fmt.Sprint(unixSeconds(p.UpdatedAt), p.GetComments(), p.GetReviewComments())
	facts.Merged = facts.Closed && (p.GetMerged() || p.MergedAt != nil)
	if p.GetMergeable() {
		facts.Mergeable = forge.Green
	} else if p.Mergeable != nil {
		facts.Mergeable = forge.Red
	}
	return facts, facts.Number != 0 && p.GetState() != ""
}

func (p pull) toForge() forge.Pull {
	return forge.Pull{
		ID:        p.ID,
		Number:    p.Number,
		URL:       p.URL,
		Head:      p.Head,
		Base:      p.Base,
		Closed:    p.Closed,
		Merged:    p.Merged,
		Mergeable: p.Mergeable,
	}
}

// findPulls finds the pull requests from the branch, both in its repository and, for a fork, in the
// parent.
func (s *branchPoll) findPulls(ctx context.Context) error {
	if err := s.findPullsIn(ctx, s.repo.Name); err != nil || s.repo.Parent == "" {
		return err
	}
	own := len(s.look.Pulls)
	err := s.findPullsIn(ctx, s.repo.Parent)
	if slices.ContainsFunc(s.look.Pulls[own:], func(p forge.Pull) bool { return !p.Closed || p.Head == s.look.Head }) {
		s.checkRepos = append(s.checkRepos, s.repo.Parent)
	}
	return err
}

// pullListPath returns the API path that lists the branch's pull requests in repo. state is "open"
// or "all".
func (s *branchPoll) pullListPath(repo, state string) string {
	owner, _, _ := strings.Cut(s.repo.Name, "/")
	return repoPath(repo, "/pulls?state=%s&head=%s", state, url.QueryEscape(owner+":"+s.look.Branch))
}

// findPullsIn adds the branch's pull requests in one repository to s.look, oldest first.
func (s *branchPoll) findPullsIn(ctx context.Context, repo string) error {
	pages, err := s.pullCache(ctx, repo)
	if err != nil {
		return err
	}
	pulls, err := list(ctx, pages, s.pullListPath(repo, "all"), plainList, pullOf)
	if err != nil {
		return err
	}
	for _, p := range slices.Backward(pulls) {
		isFromBranch := s.repo.isSame(p.From) && p.Branch == s.look.Branch
		isDuplicate := slices.ContainsFunc(s.look.Pulls, func(other forge.Pull) bool { return other.ID == p.ID })
		if !isFromBranch || isDuplicate {
			continue
		}
		found := p.toForge()
		if s.state.Follows(found) {
			if found, err = s.fetchPullDetails(ctx, pages, repo, p.Number); err != nil {
				return err
			}
		}
		s.look.Pulls = append(s.look.Pulls, found)
		s.pullNumbers[repo] = append(s.pullNumbers[repo], found.Number)
		if !found.Closed {
			s.targets = append(s.targets, targetBranch{repo, found.Base})
		}
	}
	return nil
}

// fetchPullDetails returns a pull request with the facts that the list omits: whether it can be
// merged, its remarks, and its removal from the merge queue.
func (s *branchPoll) fetchPullDetails(ctx context.Context, pullPages cache, repo string, number int) (forge.Pull, error) {
	path := repoPath(repo, "/pulls/%d", number)
	p, err := get(ctx, pullPages, path, pullOf)
	found := p.toForge()
	if err != nil || !s.state.Follows(found) {
		return found, err
	}

	pages := s.cache
	var before pull
	if json.Unmarshal(s.previous[path].Facts, &before) != nil || before.Activity != p.Activity {
		pages.previous = nil // fetch anew, since a 304 would not link to a page that has just been added
	}
	if err = s.findRemarks(ctx, pages, repo, &found); err == nil {
		err = s.findQueueRemoval(ctx, repo, &found)
	}
	return found, err
}
