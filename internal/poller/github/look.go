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

// seldom is how often to ask for what hardly changes, but costs a request each time.
const seldom = time.Hour

type repository struct {
	ID      int64
	Name    string // OWNER/NAME
	Default string `json:",omitempty"`
	Parent  string `json:",omitempty"`
}

func identify(r *gh.Repository) repository { return repository{ID: r.GetID(), Name: r.GetFullName()} }

// is reports whether two are the same repository, also across a rename.
func (r repository) is(other repository) bool {
	return r.ID != 0 && r.ID == other.ID || strings.EqualFold(r.Name, other.Name)
}

type commit struct{ SHA, Committer string }

// survey is one look in the making.
type survey struct {
	cache
	look  forge.Look
	state forge.State
	repo  repository // that the branch is pushed to
	// builders are the repositories that check the head: ours, and the parent of a fork if it
	// has a pull request.
	builders  []string
	pushers   map[string]bool  // the answers of mayPush
	logsUntil time.Time        // set at the first log
	excerpts  map[int64]string // the last one of each job
	isBase    bool             // it reads the base branch for another poll, whose mail must not wait for its logs

	pullNumbers   map[string][]int      // of the branch's pull requests, by repository
	targets       []target              // of those that are open
	runOfGroup    map[string]runOfGroup // of the head
	checkRunNames map[string]bool       // of the head, also those of runs that do not count
}

// Look returns a branch as it is now, and the memory for the next look. The memory must be
// stored together with the state that follows from the look. An error has the code Denied if
// access is refused, and Busy at a rate limit.
func (c *Client) Look(ctx context.Context, repo, branch string, old forge.State, memory []byte) (forge.Look, []byte, error) {
	s := survey{cache: c.recall(memory), state: old, pushers: map[string]bool{}, pullNumbers: map[string][]int{}}
	s.look = forge.Look{Repo: repo, Branch: branch, Time: c.Now().Unix(), Head: old.Head, URL: "https://" + c.host + "/" + escape(repo)}
	s.look.Details = verdict.Details{Rerun: s.rerunCommand, Reviewed: map[string]string{}}
	for _, step := range []func(context.Context) error{s.findUser, s.findHead, s.findPulls, s.findChecks, s.findUnreported} {
		if err := step(ctx); err != nil {
			return s.look, nil, err
		}
	}
	if base, exists := s.base(); exists {
		reader := baseReader{poll: &s, base: base, checks: map[string][]forge.Check{}}
		s.look.Details.OnBase = func(id verdict.CheckID) *verdict.BaseFailure { return reader.failure(ctx, id) }
	}
	if memory = []byte(domain.JSON(s.used)); len(memory) > maxMemory {
		return s.look, nil, c.unusable("the branch "+branch, fmt.Sprintf("has more than %d KiB of jobs and comments", maxMemory>>10))
	}
	return s.look, memory, nil
}

// Moved reports whether the branch is known to have another head than in the look.
func (c *Client) Moved(ctx context.Context, look forge.Look, memory []byte) bool {
	s := survey{cache: c.recall(memory), state: forge.State{Head: look.Head}, look: look}
	return s.findHead(ctx) == nil && s.look.Head != look.Head
}

func (c *Client) recall(memory []byte) cache {
	pages := c.uncached()
	_ = json.Unmarshal(memory, &pages.old) // what is missing is asked for again
	return pages
}

func (c *Client) uncached() cache { return cache{Client: c, used: map[string]page{}} }

// shared is the cache of what all branches need.
func (c *Client) shared() cache { return cache{Client: c, old: c.kept.Pages, used: c.kept.Pages} }

func (s *survey) findUser(ctx context.Context) error {
	if s.user == nil {
		login, err := get(ctx, s.shared(), "user", func(u *gh.User) (string, bool) { return u.GetLogin(), u.GetLogin() != "" })
		if optional(err) != nil { // the token of an app has no user
			s.down = err
			return err
		}
		s.user = &login
	}
	s.look.User = *s.user
	return nil
}

func (s *survey) findHead(ctx context.Context) (err error) {
	s.repo, err = get(ctx, s.shared().reusing(seldom), under(s.look.Repo, ""), func(r *gh.Repository) (repository, bool) {
		return repository{r.GetID(), r.GetFullName(), r.GetDefaultBranch(), r.GetParent().GetFullName()}, r.GetFullName() != ""
	})
	if err != nil {
		return err
	}
	s.look.Default, s.builders = s.look.Branch == s.repo.Default, []string{s.repo.Name}
	if s.state.Head == "" && s.state.Since != 0 {
		if absent, err := s.absent(ctx); absent || err != nil {
			return err
		}
	}
	head, err := get(ctx, s.cache, under(s.repo.Name, "/branches/%s", escape(s.look.Branch)), func(b *gh.Branch) (commit, bool) {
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
		_, err = get(ctx, s.uncached(), under(s.repo.Name, ""), func(*gh.Repository) (bool, bool) { return true, true })
	}
	if err != nil {
		return err
	}
	if s.look.Head, s.look.Pusher = head.SHA, head.Committer; head.SHA != "" {
		s.look.URL += "/commit/" + escape(head.SHA)
	}
	return nil
}

// tip returns the head of a branch, or "" if there is none. Unlike the 404 for the branch
// itself, that answer has an ETag, so that asking again is free.
func tip(ctx context.Context, c cache, repo, branch string) (string, error) {
	return get(ctx, c, under(repo, "/git/matching-refs/heads/%s", escape(branch)), func(refs []*gh.Reference) (string, bool) {
		for _, r := range refs {
			if sha := r.GetObject().GetSHA(); r.GetRef() == "refs/heads/"+branch {
				return sha, sha != ""
			}
		}
		return "", true
	})
}

// absent reports whether the branch is known to be unpushed.
func (s *survey) absent(ctx context.Context) (bool, error) {
	head, err := tip(ctx, s.cache, s.repo.Name, s.look.Branch)
	if hasStatus(err, http.StatusConflict) { // the repository is empty
		return true, nil
	}
	return head == "" && err == nil, optional(err)
}

// under returns a path of a repository.
func under(repo, format string, args ...any) string {
	return "repos/" + escape(repo) + fmt.Sprintf(format, args...)
}

// escape writes a name with slashes as a part of a path.
func escape(name string) string { return strings.ReplaceAll(url.PathEscape(name), "%2F", "/") }
