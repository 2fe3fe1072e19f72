package githubtest

import (
	"cmp"
	"maps"
	"net/http"
	"path"
	"slices"
	"strings"
)

func (q request) minimalRepo(r *Repo) object {
	o := object{"full_name": r.name}
	if q.brief {
		return o
	}
	return o.and(node(r.id), object{
		"name": path.Base(r.name), "owner": q.user(r.owner()), "fork": r.parent != nil,
		"private": false, "description": nil, "url": q.url(r), "html_url": r.page(),
	}).urls(`archive assignees blobs branches collaborators comments commits compare contents contributors
		deployments downloads events forks git_commits git_refs git_tags hooks issue_comment issue_events issues
		keys labels languages merges milestones notifications pulls releases stargazers statuses subscribers
		subscription tags teams trees`)
}

// repo changes with a push to any branch, and so does the ETag of each answer that contains it.
func (q request) repo(r *Repo) object {
	o := q.minimalRepo(r).and(object{"pushed_at": timestamp(r.pushed), "default_branch": defaultBranch, "has_pull_requests": true})
	if q.brief {
		return o
	}
	return o.fill(r.page(".git"), "clone_url git_url ssh_url svn_url").fill(longAgo, "created_at updated_at").
		fill(0, "forks forks_count open_issues open_issues_count size stargazers_count watchers watchers_count").
		fill(false, "archived disabled has_discussions has_downloads has_issues has_pages has_projects has_wiki").
		fill(nil, "homepage language license mirror_url")
}

func (q request) fullRepo(r *Repo) object {
	o := q.repo(r).fill(0, "network_count subscribers_count")
	o["permissions"] = object{"admin": false, "pull": true, "push": !r.isReadOnly}
	for source := r.parent; source != nil; source = source.parent {
		o["parent"], o["source"] = q.repo(r.parent), q.repo(source)
	}
	return o
}

func (c commit) signature() object { return object{"name": c.author, "email": "author@example.com"} }
func (c commit) message() string   { return "Change " + c.sha[:7] }

func (q request) commit(r *Repo, c commit) object {
	reference := func(sha string) object { return object{"sha": sha, "url": q.url(r, "/commits/", sha)} }
	signature := c.signature().and(object{"date": timestamp(c.at)})
	return reference(c.sha).urls("comments").fill(q.user(c.author), "author committer").and(object{
		"node_id": "C_" + c.sha, "html_url": r.page("/commit/", c.sha), "parents": each(strings.Fields(c.parent+" "+c.merged), reference),
		"commit": object{
			"author": signature, "committer": signature, "message": c.message(), "comment_count": 0,
			"tree": reference(c.sha), "url": q.url(r, "/git/commits/", c.sha),
		},
	})
}

func (q request) routeCommit(r *Repo, rest string) answer {
	ref, part := rest, path.Base(rest)
	if part == "status" || part == "check-runs" {
		ref = path.Dir(rest)
	}
	branch := strings.TrimPrefix(strings.TrimPrefix(ref, "refs/"), "heads/")
	c, exists := r.commits[cmp.Or(r.heads[branch].after, ref)]

	switch {
	case !exists && part == "status":
		return notFound()
	case !exists:
		return refuse(http.StatusUnprocessableEntity, "No commit found for SHA: "+ref)
	case part == "status":
		return q.getStatus(r, c.sha)
	case part == "check-runs":
		return q.listChecks(r, c.sha)
	case strings.HasSuffix(q.Header.Get("Accept"), ".sha"):
		return plain(http.StatusOK, c.sha).with("Content-Type", q.Header.Get("Accept"))
	}
	return ok(q.commit(r, c))
}

// listCommits lists a commit and its first parents.
func (q request) listCommits(r *Repo) answer {
	var commits []commit
	isListed := map[string]bool{}
	for next := []string{q.query.Get("sha")}; len(next) > 0; next = next[1:] { // GitHub follows the second parents too
		if c, exists := r.commits[next[0]]; exists && !isListed[c.sha] {
			commits, next, isListed[c.sha] = append(commits, c), append(next, c.parent, c.merged), true
		}
	}
	if commits == nil {
		return notFound()
	}
	return paged(q, commits, func(c commit) object { return q.commit(r, c) }, "")
}

func (q request) getBranch(r *Repo, branch string) answer {
	head, exists := r.heads[branch]
	if !exists {
		return refuse(http.StatusNotFound, "Branch not found")
	}
	self, protection := q.url(r, "/branches/", branch), r.protection(branch)
	return ok(object{
		"name": branch, "commit": q.commit(r, r.commits[head.after]), "_links": object{"self": self, "html": r.page("/tree/", branch)},
		"protected": protection["enabled"], "protection": protection, "protection_url": self + "/protection",
	})
}

func (q request) ref(r *Repo, branch string) object {
	return q.anyRef(r, "heads/"+branch, r.heads[branch].after)
}

func (q request) anyRef(r *Repo, name, sha string) object {
	return object{
		"ref": "refs/" + name, "node_id": "REF_" + name, "url": q.url(r, "/git/refs/", name),
		"object": object{"type": "commit", "sha": sha, "url": q.url(r, "/git/commits/", sha)},
	}
}

func (q request) listRefs(r *Repo, prefix string) answer {
	branches := where(slices.Sorted(maps.Keys(r.heads)), func(branch string) bool { return strings.HasPrefix(branch, prefix) })
	return ok(each(branches, func(branch string) object { return q.ref(r, branch) }))
}

func (q request) getPermission(r *Repo, login string) answer {
	role := cmp.Or(r.permissions[login], "read")
	return ok(object{"permission": role, "role_name": role, "user": object{"role_name": role}.and(q.user(login))})
}
