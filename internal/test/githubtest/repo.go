package githubtest

import (
	"crypto/sha256"
	"fmt"
	"path"
	"strconv"
	"strings"
	"time"
)

const defaultBranch = "main"

// Repo is a repository. Its default branch is main.
type Repo struct {
	s                 *Server
	id                int64
	name              string
	parent            *Repo
	hidden            bool
	isReadOnly        bool // for the user
	refusesChecks     bool
	refusesRules      bool
	protected, ruled  []string // the checks that main requires, in each of the two ways
	protectedBranches []string
	tags              map[string]string // the commit of each
	associations      map[string]string
	permissions       map[string]string

	commits  map[string]commit // shared with forks
	heads    map[string]push
	pushed   time.Time
	pulls    []*Pull // into this repository
	proposed []*Pull // from this repository

	runs     []*Run
	runByID  map[int64]*Run
	jobs     map[int64]*Job
	checks   map[string][]*Check // by commit
	checkIDs map[int64]*Check
	statuses map[string][]status // by commit
}

type commit struct {
	sha, parent, author string
	at                  time.Time
	merged              string // the second parent
}

// push is a move of a branch. A branch that does not exist is at "".
type push struct {
	branch, after, login string
	at                   time.Time
}

// Repo returns the repository OWNER/NAME. A new one has one commit.
func (s *Server) Repo(name string) *Repo {
	defer s.change()()
	r := s.repos[strings.ToLower(name)]
	if r == nil {
		r = s.newRepo(name)
		r.move(defaultBranch, r.newCommit("", r.owner()), r.owner())
	}
	return r
}

func (s *Server) newRepo(name string) *Repo {
	r := &Repo{
		s: s, id: s.newID(), name: name, commits: map[string]commit{}, heads: map[string]push{},
		tags: map[string]string{}, runByID: map[int64]*Run{}, jobs: map[int64]*Job{},
		checks: map[string][]*Check{}, checkIDs: map[int64]*Check{}, statuses: map[string][]status{},
	}
	r.associations, r.permissions = map[string]string{r.owner(): "OWNER"}, map[string]string{r.owner(): "admin"}
	s.repos[strings.ToLower(name)], s.repos[strconv.FormatInt(r.id, 10)] = r, r
	return r
}

func (r *Repo) owner() string { return path.Dir(r.name) }

// Fork creates a fork with the default branch only.
func (r *Repo) Fork(owner string) *Repo {
	defer r.s.change()()
	fork := r.s.newRepo(owner + "/" + path.Base(r.name))
	fork.parent, fork.commits = r, r.commits
	fork.move(defaultBranch, r.heads[defaultBranch].after, owner)
	return fork
}

// Rename gives the repository a new OWNER/NAME. The old one answers with 301.
func (r *Repo) Rename(name string) {
	defer r.s.change()()
	r.name, r.s.repos[strings.ToLower(name)] = name, r
}

// Hide sets whether the repository answers with 404, as it does to a user without access.
func (r *Repo) Hide(hidden bool) {
	defer r.s.change()()
	r.hidden = hidden
}

// RefuseChecks sets whether check runs and annotations answer with 403, as they do to a fine-grained token.
func (r *Repo) RefuseChecks(refused bool) {
	defer r.s.change()()
	r.refusesChecks = refused
}

// Associate sets a login's author_association. It is NONE at first, except for the owner.
func (r *Repo) Associate(login, association string) {
	defer r.s.change()()
	r.associations[login] = association
}

// Permit sets a login's permission. It is "read" at first, except for the owner.
func (r *Repo) Permit(login, permission string) {
	defer r.s.change()()
	r.permissions[login] = permission
}

// Head returns a branch's commit, or "" if there is no such branch.
func (r *Repo) Head(branch string) string {
	defer r.s.lock()()
	return r.heads[branch].after
}

// Push adds a commit to a branch and returns it. A new branch starts from main.
func (r *Repo) Push(branch, login string) string {
	defer r.s.change()()
	head, exists := r.heads[branch]
	if !exists {
		head = r.heads[defaultBranch]
	}
	return r.move(branch, r.newCommit(head.after, login), login)
}

// ForcePush replaces a branch's last commit, and returns the new one.
func (r *Repo) ForcePush(branch, login string) string {
	defer r.s.change()()
	return r.move(branch, r.newCommit(r.commits[r.heads[branch].after].parent, login), login)
}

// PushMergingPull does what somebody does who has committed on top of an older commit of a branch, and then runs git pull
// and git push. The head so far becomes the second parent.
func (r *Repo) PushMergingPull(branch, older, login string) {
	defer r.s.change()()
	merge := r.commits[r.newCommit(r.newCommit(older, login), login)]
	merge.merged = r.mustHead(branch).after
	r.commits[merge.sha] = merge
	r.move(branch, merge.sha, login)
}

// Reset moves a branch to a commit, which may be that of a real push.
func (r *Repo) Reset(branch, sha, login string) {
	defer r.s.change()()
	if _, known := r.commits[sha]; !known {
		r.commits[sha] = commit{sha: sha, parent: r.heads[branch].after, author: login, at: r.s.now()}
	}
	r.move(branch, sha, login)
}

// DeleteBranch deletes a branch, which closes its pull requests.
func (r *Repo) DeleteBranch(branch string) {
	defer r.s.change()()
	r.move(branch, "", r.owner())
	delete(r.heads, branch)
}

func (r *Repo) newCommit(parent, author string) string {
	sha := fmt.Sprintf("%.20x", sha256.Sum256(fmt.Append(nil, r.s.newID())))
	r.commits[sha] = commit{sha: sha, parent: parent, author: author, at: r.s.now()}
	return sha
}

func (r *Repo) move(branch, sha, login string) string {
	p := push{branch, sha, login, r.s.now()}
	r.heads[branch], r.pushed = p, p.at
	for _, pull := range r.openFrom(branch) {
		if pull.updated = p.at; sha == "" {
			pull.closed = p.at
		} else {
			pull.head = p
		}
	}
	return sha
}

func (r *Repo) openFrom(branch string) []*Pull {
	return where(r.proposed, func(p *Pull) bool { return p.head.branch == branch && p.closed.IsZero() })
}

// mustHead panics if the test names a branch that it has not pushed.
func (r *Repo) mustHead(branch string) push {
	head, exists := r.heads[branch]
	if !exists {
		panic(fmt.Sprintf("githubtest: %s has no branch %q; call Push first", r.name, branch))
	}
	return head
}
