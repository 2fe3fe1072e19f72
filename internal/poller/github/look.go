package github

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"time"

	gh "github.com/google/go-github/v93/github"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/forge"
	"github.com/tundish-go/tundish/internal/domain/verdict"
)

// rareCheckInterval is how often to ask for what hardly changes, but costs a request each time.
const rareCheckInterval = time.Hour

type repository struct {
	ID      int64
	Name    string // OWNER/NAME
	Default string `json:",omitempty"`
	Parent  string `json:",omitempty"`
}

func repositoryOf(r *gh.Repository) repository {
	return repository{ID: r.GetID(), Name: r.GetFullName()}
}

// isSame reports whether two are the same repository, also across a rename.
func (r repository) isSame(other repository) bool {
	return r.ID != 0 && r.ID == other.ID || strings.EqualFold(r.Name, other.Name)
}

type commit struct{ SHA, Committer string }

// branchPoll is one look in the making.
type branchPoll struct {
	cache
	look  forge.Look
	state forge.State
	repo  repository // that the branch is pushed to
	// checkRepos are the repositories that check the head: ours, and the parent of a fork if it
	// has a pull request.
	checkRepos  []string
	pushRights  map[string]bool  // the answers of mayPush
	logDeadline time.Time        // set at the first log
	excerpts    map[int64]string // the last one of each job
	isBase      bool             // it reads the base branch for another poll, whose mail must not wait for its logs

	pullNumbers   map[string][]int      // of the branch's pull requests, by repository
	targets       []targetBranch        // of those that are open
	runOfGroup    map[string]runOfGroup // of the head
	checkRunNames map[string]bool       // of the head, also those of runs that do not count
}

// Look returns a branch as it is now, and the memory for the next look. The memory must be
// stored together with the state that follows from the look. An error has the code Denied if
// access is refused, and Busy at a rate limit.
func (c *Client) Look(ctx context.Context, repo, branch string, old forge.State, memory []byte) (forge.Look, []byte, error) {
	s := branchPoll{cache: c.cacheFrom(memory), state: old, pushRights: map[string]bool{}, pullNumbers: map[string][]int{}}
	s.look = forge.Look{Repo: repo, Branch: branch, Time: c.Now().Unix(), Head: old.Head, URL: "https://" + c.host + "/" + escapePath(repo)}
	s.look.Details = verdict.Details{Rerun: s.rerunCommand, Reviewed: map[string]string{}}
	for _, step := range []func(context.Context) error{s.findUser, s.findHead, s.findPulls, s.findChecks, s.findUnreported} {
		if err := step(ctx); err != nil {
			return s.look, nil, err
		}
	}
	if base, exists := s.base(); exists {
		reader := baseReader{poll: &s, base: base, checks: map[string][]forge.Check{}}
		s.look.Details.OnBase = func(id verdict.CheckID) *verdict.BaseFailure { return reader.findFailure(ctx, id) }
	}
	if memory = []byte(domain.JSON(s.current)); len(memory) > maxMemory {
		return s.look, nil, c.badResponseError("the branch "+branch, fmt.Sprintf("has more than %d KiB of jobs and comments", maxMemory>>10))
	}
	return s.look, memory, nil
}

// HasMoved reports whether the branch is known to have another head than in the look.
func (c *Client) HasMoved(ctx context.Context, look forge.Look, memory []byte) bool {
	s := branchPoll{cache: c.cacheFrom(memory), state: forge.State{Head: look.Head}, look: look}
	return s.findHead(ctx) == nil && s.look.Head != look.Head
}

func (c *Client) cacheFrom(memory []byte) cache {
	pages := c.uncached()
	_ = json.Unmarshal(memory, &pages.previous) // what is missing is asked for again
	return pages
}

func (c *Client) uncached() cache { return cache{Client: c, current: map[string]page{}} }

// sharedCache is the cache of what all branches need.
func (c *Client) sharedCache() cache {
	return cache{Client: c, previous: c.memory.Pages, current: c.memory.Pages}
}

func (s *branchPoll) findUser(ctx context.Context) error {
	if s.user == nil {
		login, err := get(ctx, s.sharedCache(), "user", func(u *gh.User) (string, bool) { return u.GetLogin(), u.GetLogin() != "" })
		if ignoreUnavailable(err) != nil { // the token of an app has no user
			s.roundErr = err
			return err
		}
		s.user = &login
	}
	s.look.User = *s.user
	return nil
}

func (s *branchPoll) findHead(ctx context.Context) (err error) {
	s.repo, err = get(ctx, s.sharedCache().withMaxAge(rareCheckInterval), repoPath(s.look.Repo, ""), func(r *gh.Repository) (repository, bool) {
		return repository{r.GetID(), r.GetFullName(), r.GetDefaultBranch(), r.GetParent().GetFullName()}, r.GetFullName() != ""
	})
	if err != nil {
		return err
	}
	s.look.Default, s.checkRepos = s.look.Branch == s.repo.Default, []string{s.repo.Name}
	if s.state.Head == "" && s.state.Since != 0 {
		if absent, err := s.isUnpushed(ctx); absent || err != nil {
			return err
		}
	}
	head, err := get(ctx, s.cache, repoPath(s.repo.Name, "/branches/%s", escapePath(s.look.Branch)), func(b *gh.Branch) (commit, bool) {
		if b.Name != nil && b.GetName() != s.look.Branch { // it was renamed
			return commit{}, true
		}
		c := b.GetCommit()
		login := c.GetCommitter().GetLogin()
		if login == "web-flow" { // GitHub commits for those who use its pages
			login = ""
		}
		return commit{c.GetSHA(), cmp.Or(login, c.GetAuthor().GetLogin())}, c.GetSHA() != ""
	})
	if hasStatus(err, http.StatusNotFound) { // the branch is gone, or our right to see the repository
		_, err = get(ctx, s.uncached(), repoPath(s.repo.Name, ""), func(*gh.Repository) (bool, bool) { return true, true })
	}
	if err != nil {
		return err
	}
	if s.look.Head, s.look.Pusher = head.SHA, head.Committer; head.SHA != "" {
		s.look.URL += "/commit/" + escapePath(head.SHA)
	}
	return nil
}

// branchHead returns the head of a branch, or "" if there is none. Unlike the 404 for the branch
// itself, that answer has an ETag, so that asking again is free.
func branchHead(ctx context.Context, c cache, repo, branch string) (string, error) {
	return get(ctx, c, repoPath(repo, "/git/matching-refs/heads/%s", escapePath(branch)), func(refs []*gh.Reference) (string, bool) {
		for _, r := range refs {
			if sha := r.GetObject().GetSHA(); r.GetRef() == "refs/heads/"+branch {
				return sha, sha != ""
			}
		}
		return "", true
	})
}

// isUnpushed reports whether the branch is known to be unpushed.
func (s *branchPoll) isUnpushed(ctx context.Context) (bool, error) {
	head, err := branchHead(ctx, s.cache, s.repo.Name, s.look.Branch)
	if hasStatus(err, http.StatusConflict) { // the repository is empty
		return true, nil
	}
	return head == "" && err == nil, ignoreUnavailable(err)
}

// repoPath returns a path of a repository.
func repoPath(repo, format string, args ...any) string {
	return "repos/" + escapePath(repo) + fmt.Sprintf(format, args...)
}

// escapePath writes a name with slashes as a part of a path.
func escapePath(name string) string { return strings.ReplaceAll(url.PathEscape(name), "%2F", "/") }
