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

// remark is a review or a comment. Only its exported fields are cached, so the cache holds nobody's
// words, and content is empty after a 304. That is enough, because the remarks on an unchanged page
// were reported when the page was new. findRemarks and fetchComments handle the exceptions.
type remark struct {
	ID      string
	Review  string `json:",omitempty"`
	Pending bool   `json:",omitempty"`
	content forge.Remark
	commit  string // the commit that a review or a line comment is about
}

func newRemark(id string, user *gh.User, association, url, body string, at gh.Timestamp) remark {
	member := association == "OWNER" || association == "MEMBER" || association == "COLLABORATOR"
	return remark{ID: id, content: forge.Remark{Author: user.GetLogin(), Member: member, URL: url, Body: body, Time: at.Unix()}}
}

func reviewOf(v *gh.PullRequestReview) (remark, bool) {
	r := newRemark(fmt.Sprint("r", v.GetID()), v.User, v.GetAuthorAssociation(), v.GetHTMLURL(), v.GetBody(), v.GetSubmittedAt())
	r.commit = v.GetCommitID()
	switch v.GetState() {
	case "PENDING":
		r.Pending = true
	case "APPROVED":
		r.content.Verdict = "approved"
	case "CHANGES_REQUESTED":
		r.content.Verdict = "requested changes on"
	}
	return r, v.ID != nil
}

func lineCommentOf(c *gh.PullRequestComment) (remark, bool) {
	r := newRemark(fmt.Sprint("l", c.GetID()), c.User, c.GetAuthorAssociation(), c.GetHTMLURL(), c.GetBody(), c.GetCreatedAt())
	r.commit = c.GetOriginalCommitID()
	r.content.Place, r.content.Reply = c.GetPath(), c.GetInReplyTo() != 0
	if line := cmp.Or(c.GetLine(), c.GetOriginalLine()); line != 0 {
		r.content.Place += fmt.Sprint(":", line)
	}
	if id := c.GetPullRequestReviewID(); id != 0 {
		r.Review = fmt.Sprint("r", id)
	}
	return r, c.ID != nil
}

func commentOf(c *gh.IssueComment) (remark, bool) {
	return newRemark(fmt.Sprint("c", c.GetID()), c.User, c.GetAuthorAssociation(), c.GetHTMLURL(), c.GetBody(), c.GetCreatedAt()), c.ID != nil
}

// findRemarks fills in the reviews and comments of a pull request. It fetches the reviews before
// the line comments, so that each listed review has all its comments.
func (s *branchPoll) findRemarks(ctx context.Context, pages cache, repo string, p *forge.Pull) (err error) {
	if p.Reviews, err = listRemarks(ctx, s, pages, repoPath(repo, "/pulls/%d/reviews", p.Number), reviewOf); err != nil {
		return err
	}
	lines := pages
	if slices.ContainsFunc(p.Reviews, func(r forge.Remark) bool { return s.state.IsNew(*p, r) }) {
		lines.previous = nil // the review's comments may be cached from when it was pending, but now their text is needed
	}
	if p.LineComments, err = listRemarks(ctx, s, lines, repoPath(repo, "/pulls/%d/comments", p.Number), lineCommentOf); err != nil {
		return err
	}
	unifyCopilotLogin(p)
	if p.Comments, err = s.fetchComments(ctx, pages, repo, *p); err != nil {
		return err
	}
	s.addCommands(repo, p)
	return s.findPrivateMembers(ctx, repo, p)
}

// findPrivateMembers sets Member in new remarks whose authors look like outsiders, but may push.
func (s *branchPoll) findPrivateMembers(ctx context.Context, repo string, p *forge.Pull) (err error) {
	for _, all := range [][]forge.Remark{p.Reviews, p.LineComments, p.Comments} {
		for i, r := range all {
			looksLikeOutsider := !r.Member && r.Author != "" && r.Author != s.look.User
			if !looksLikeOutsider || !s.state.IsNew(*p, r) {
				continue
			}
			if all[i].Member, err = s.mayPush(ctx, repo, r.Author); err != nil {
				return err
			}
		}
	}
	return nil
}

// fetchComments returns the plain comments of a pull request. It bypasses the cache while an edit
// is being debounced, because that needs the comment's text at each poll.
func (s *branchPoll) fetchComments(ctx context.Context, pages cache, repo string, p forge.Pull) ([]forge.Remark, error) {
	path := repoPath(repo, "/issues/%d/comments", p.Number)
	all, err := listRemarks(ctx, s, pages, path, commentOf)
	if err == nil && slices.ContainsFunc(all, func(r forge.Remark) bool { return r.URL == "" && s.state.IsNew(p, r) }) {
		pages.previous = nil
		return listRemarks(ctx, s, pages, path, commentOf)
	}
	return all, err
}

// addCommands gives each remark a shell command that prints it, without the remarks of other
// people.
func (s *branchPoll) addCommands(repo string, p *forge.Pull) {
	api := "gh api "
	if s.host != "github.com" {
		api += "--hostname " + s.host + " "
	}
	for i, r := range p.Reviews {
		review := api + repoPath(repo, "/pulls/%d/reviews/%s", p.Number, r.ID[1:])
		p.Reviews[i].Command = review + " --jq .body; " + review + "/comments --paginate --jq '.[] | .path, .body'"
	}
	for i, r := range p.LineComments {
		p.LineComments[i].Command = api + repoPath(repo, "/pulls/comments/%s --jq .body", r.ID[1:])
	}
	for i, r := range p.Comments {
		p.Comments[i].Command = api + repoPath(repo, "/issues/comments/%s --jq .body", r.ID[1:])
	}
}

// unifyCopilotLogin gives Copilot's line comments the login of their review. GitHub shows the two
// under different logins.
func unifyCopilotLogin(p *forge.Pull) {
	for i, c := range p.LineComments {
		if c.Author != "Copilot" {
			continue
		}
		for _, v := range p.Reviews {
			if v.ID == c.Review && strings.HasSuffix(v.Author, "[bot]") {
				p.LineComments[i].Author = v.Author
			}
		}
	}
}

// listRemarks fetches a list of remarks, and records in the poll's Details which commit each is
// about.
func listRemarks[E any](ctx context.Context, s *branchPoll, c cache, path string, extract func(*E) (remark, bool)) (all []forge.Remark, err error) {
	found, err := list(ctx, c, path, plainList, extract)
	listed := map[string]bool{} // to drop duplicates, since pages can shift between two requests
	for _, r := range found {
		s.look.Details.Reviewed[r.ID] = r.commit
		if listed[r.ID] {
			continue
		}
		listed[r.ID] = true
		r.content.ID, r.content.Review, r.content.Pending = r.ID, r.Review, r.Pending
		all = append(all, r.content)
	}
	return all, err
}

// mayPush reports whether a user has write access to a repository. This identifies collaborators
// whose membership is private, whom a comment shows as outsiders.
func (s *branchPoll) mayPush(ctx context.Context, repo, login string) (bool, error) {
	if strings.HasSuffix(login, "[bot]") { // an app may repeat what strangers wrote, so it is never trusted this way
		return false, nil
	}
	path := repoPath(repo, "/collaborators/%s/permission", url.PathEscape(login))
	if may, asked := s.pushRights[path]; asked {
		return may, nil
	}
	may, err := get(ctx, s.uncached(), path, func(p *gh.RepositoryPermissionLevel) (bool, bool) {
		return p.GetPermission() == "admin" || p.GetPermission() == "write", true
	})
	s.pushRights[path] = may
	return may, ignoreUnavailable(err)
}
