package githubtest

import (
	"cmp"
	"net/http"
	"slices"
	"strings"
	"time"
)

func (q request) routePull(r *Repo, path string) answer {
	form, ids := numbered(path)
	if len(ids) == 0 {
		return q.unknown()
	}
	if form == "pulls/comments/N" || form == "issues/comments/N" {
		return q.getComment(r, ids[0], form == "pulls/comments/N")
	}
	if ids[0] < 1 || ids[0] > int64(len(r.pulls)) {
		return notFound()
	}

	switch p := r.pulls[ids[0]-1]; form {
	case "pulls/N":
		return ok(q.fullPull(p))
	case "pulls/N/reviews":
		return paged(q, where(p.reviews, (*Review).visible), q.review, "")
	case "pulls/N/reviews/N":
		if found := where(p.reviews, func(v *Review) bool { return v.ID == ids[1] && v.visible() }); found != nil {
			return ok(q.review(found[0]))
		}
		return notFound()
	case "issues/N/events":
		return ok(each(p.events, q.event)) // tests have less than a page of them
	case "pulls/N/reviews/N/comments":
		comments := where(p.lineComments(), func(c *Comment) bool { return c.review.ID == ids[1] })
		return paged(q, comments, q.reviewComment, "")
	case "pulls/N/comments":
		comments := p.lineComments()
		if q.query.Get("sort") == "updated" {
			slices.SortStableFunc(comments, func(a, b *Comment) int { return a.updated.Compare(b.updated) })
		}
		if q.query.Has("sort") {
			comments = directed(q, comments, "asc")
		}
		return q.listComments(comments, q.lineComment)
	case "issues/N":
		return ok(q.issue(p))
	case "issues/N/comments":
		return q.listComments(p.plainComments(), q.plainComment)
	}
	return q.unknown()
}

func (q request) getComment(r *Repo, id int64, onLine bool) answer {
	for _, p := range r.pulls {
		comments, render := p.plainComments(), q.plainComment
		if onLine {
			comments, render = p.lineComments(), q.lineComment
		}
		if found := where(comments, func(c *Comment) bool { return c.ID == id }); found != nil {
			return ok(render(found[0]))
		}
	}
	return notFound()
}

func (p *Pull) plainComments() []*Comment {
	return where(p.comments, func(c *Comment) bool { return c.review == nil })
}

func (p *Pull) lineComments() []*Comment {
	return where(p.comments, func(c *Comment) bool { return c.review != nil && c.review.visible() })
}

func (p *Pull) state() string {
	if p.closed.IsZero() {
		return "open"
	}
	return "closed"
}

// listPulls ignores a head that names no owner, as GitHub does.
func (q request) listPulls(r *Repo) answer {
	state := cmp.Or(q.query.Get("state"), "open")
	owner, branch, byHead := strings.Cut(q.query.Get("head"), ":")
	pulls := where(r.pulls, func(p *Pull) bool {
		return (!byHead || branch == p.head.branch && strings.EqualFold(owner, p.from.owner())) &&
			(state == "all" || state == p.state()) && q.wants("base", p.base.branch)
	})
	direction := "desc"
	if q.query.Get("sort") == "updated" {
		slices.SortStableFunc(pulls, func(a, b *Pull) int { return a.updated.Compare(b.updated) })
		direction = "asc"
	}
	return paged(q, directed(q, pulls, direction), q.pull, "")
}

func (q request) listComments(comments []*Comment, render func(*Comment) object) answer {
	since, err := time.Parse(time.RFC3339, cmp.Or(q.query.Get("since"), "0001-01-01T00:00:00Z"))
	if err != nil {
		return refuse(http.StatusUnprocessableEntity, "The since parameter needs to be in ISO 8601 format")
	}
	return paged(q, where(comments, func(c *Comment) bool { return !c.updated.Before(since) }), render, "")
}

// post returns what pull requests, reviews and comments have in common.
func (q request) post(p *Pull, id int64, login, body, anchor string) object {
	page := p.repo.page("/pull/", p.Number)
	if anchor != "" {
		page = p.repo.page("/pull/", p.Number, anchor, id)
	}
	return node(id).and(object{
		"user": q.user(login), "author_association": cmp.Or(p.repo.associations[login], "NONE"), "body": body, "html_url": page,
	})
}

func (q request) links(p *Pull, names string) object {
	if q.brief {
		return nil
	}
	return object{}.fill(object{"href": q.url(p.repo, "/pulls/", p.Number)}, names)
}

func (q request) pull(p *Pull) object {
	side := func(r *Repo, at push) object {
		return object{"label": r.owner() + ":" + at.branch, "ref": at.branch, "sha": at.after, "repo": q.repo(r), "user": q.user(r.owner())}
	}
	return q.post(p, p.id, p.login, "", "").and(object{
		"number": p.Number, "title": p.title, "state": p.state(), "labels": []object{},
		"head": side(p.from, p.head), "base": side(p.repo, p.base), "url": q.url(p.repo, "/pulls/", p.Number),
		"created_at": timestamp(p.created), "updated_at": timestamp(p.updated),
		"closed_at": timestamp(p.closed), "merged_at": timestamp(p.merged),
		"_links": q.links(p, "comments commits statuses html issue review_comments review_comment self"),
	}).urls("comments commits diff issue patch review_comment review_comments statuses").
		fill(nil, "assignee merge_commit_sha milestone").fill(false, "locked").and(q.mergingFields(p))
}

func (q request) fullPull(p *Pull) object {
	o := q.pull(p).fill(1, "additions changed_files commits deletions").fill(nil, "mergeable merged_by").and(object{
		"mergeable_state": p.mergeable, "merged": !p.merged.IsZero(), "maintainer_can_modify": false,
		"comments":        len(p.plainComments()),
		"review_comments": len(where(p.lineComments(), func(c *Comment) bool { return c.review.state != pending })),
	})
	if p.mergeable != Computing {
		o["mergeable"] = p.mergeable != Conflict
	}
	if !p.merged.IsZero() {
		o["merged_by"] = q.user(p.repo.owner())
	}
	return o
}

// issue is a pull request as an issue, which does not contain its repository.
func (q request) issue(p *Pull) object {
	return q.post(p, p.id, p.login, "", "").and(object{
		"number": p.Number, "title": p.title, "state": p.state(), "labels": []object{}, "locked": false,
		"url": q.url(p.repo, "/issues/", p.Number), "comments": len(p.plainComments()),
		"created_at": timestamp(p.created), "updated_at": timestamp(p.updated), "closed_at": timestamp(p.closed),
	}).urls("comments events labels repository").fill(nil, "assignee milestone")
}

func (q request) review(v *Review) object {
	p := v.pull
	o := q.post(p, v.ID, v.login, v.body, "#pullrequestreview-").and(object{
		"state": v.state, "commit_id": v.sha,
		"pull_request_url": q.url(p.repo, "/pulls/", p.Number), "_links": q.links(p, "html pull_request"),
	})
	if v.state != pending {
		o["submitted_at"] = timestamp(v.submitted)
	}
	return o
}

func (q request) plainComment(c *Comment) object {
	p := c.pull
	return q.post(p, c.ID, c.login, c.body, "#issuecomment-").and(object{
		"created_at": timestamp(c.created), "updated_at": timestamp(c.updated),
		"url": q.url(p.repo, "/issues/comments/", c.ID), "issue_url": q.url(p.repo, "/issues/", p.Number),
	})
}

// reviewComment is a comment in the list of one review. GitHub promises no line there.
func (q request) reviewComment(c *Comment) object {
	p := c.pull
	o := q.post(p, c.ID, strings.Replace(c.login, Copilot, "Copilot", 1), c.body, "#discussion_r").and(object{
		"created_at": timestamp(c.created), "updated_at": timestamp(c.updated),
		"pull_request_review_id": c.review.ID, "path": c.path, "diff_hunk": "@@ -1 +1 @@",
		"url": q.url(p.repo, "/pulls/comments/", c.ID), "pull_request_url": q.url(p.repo, "/pulls/", p.Number),
		"_links": q.links(p, "self html pull_request"),
	}).fill(c.review.sha, "commit_id original_commit_id").fill(1, "position original_position")
	if c.thread != nil {
		o["in_reply_to_id"] = c.thread.ID
	}
	return o
}

func (q request) lineComment(c *Comment) object {
	return q.reviewComment(c).fill(c.line, "line original_line")
}
