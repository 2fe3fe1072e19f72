package forge

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/tundish-go/tundish/internal/domain/quote"
)

// pullState is what has been reported about a pull request.
type pullState struct {
	Closed   bool     `json:"closed,omitempty"`
	Conflict bool     `json:"conflict,omitempty"`
	Unread   bool     `json:"unread,omitempty"` // it was closed at the first look, so Seen is missing
	Seen     []string `json:"seen,omitempty"`   // the IDs of remarks, sorted

	Edits map[string]debounced `json:"edits,omitempty"` // by the ID of a comment
	Queue debounced            `json:"queue,omitzero"`  // the removal from the merge queue
}

// Follows reports whether a look needs the remarks of a pull request.
func (s State) Follows(p Pull) bool { return !p.Closed || s.Since != 0 && !s.Pulls[p.ID].Closed }

// IsNew reports whether a remark can still become mail. Only then a look needs its body.
func (s State) IsNew(p Pull, r Remark) bool {
	return s.isUnseen(p, r) || s.Pulls[p.ID].Edits[r.ID].Since != 0
}

func (s State) isUnseen(p Pull, r Remark) bool {
	known := s.Pulls[p.ID]
	_, seen := slices.BinarySearch(known.Seen, r.ID)
	return !seen && !r.Pending && s.Since != 0 && !(known.Unread && r.Time <= s.Since)
}

func (c *Change) updatePulls(old State, look Look, trust []string) {
	c.state.Pulls = map[int64]pullState{}
	maps.Copy(c.state.Pulls, old.Pulls)
	for _, p := range look.Pulls {
		was := old.Pulls[p.ID]
		if !old.Follows(p) {
			if !was.Closed {
				c.state.Pulls[p.ID] = pullState{Closed: true, Unread: true}
			}
			continue
		}
		posts, seen := old.newPosts(p)
		for _, post := range posts {
			c.Mail = append(c.Mail, post.mail(look, p, trust)...)
		}
		edits, queue := c.updateEdits(was.Edits, look, p, trust), c.updateQueue(was.Queue, look, p)
		conflict := p.hasConflict(was)
		switch {
		case p.Merged:
			c.Mail = append(c.Mail, look.closedMail(p, "was merged into "+quote.Name(p.Base)))
		case p.Closed:
			c.Mail = append(c.Mail, look.closedMail(p, "was closed without a merge"))
		case conflict && !was.Conflict:
			c.Mail = append(c.Mail, look.pullMail("conflict", p, fmt.Sprintf("has a conflict with %s, and cannot be merged", quote.Name(p.Base))))
		}
		c.state.Pulls[p.ID] = pullState{Closed: p.Closed, Conflict: conflict, Seen: seen, Edits: edits, Queue: queue}
	}
}

// closedMail tells the end of a pull request, and whether the work on its branch can go on.
func (l Look) closedMail(p Pull, how string) Mail {
	anotherIsOpen := slices.ContainsFunc(l.Pulls, func(other Pull) bool { return !other.Closed })
	deleted, headMerged := l.Head == "", p.Merged && p.Head == l.Head

	mail := l.pullMail("closed", p, how)
	mail.Finished = !anotherIsOpen && (deleted || headMerged)
	return mail
}

// hasConflict keeps a known conflict while the forge tries the merge again.
func (p Pull) hasConflict(was pullState) bool {
	return !p.Closed && (p.Mergeable == Red || p.Mergeable == Undecided && was.Conflict)
}

// post is a plain comment, or a review with its comments on lines.
type post struct {
	Remark
	kind  string
	lines []Remark
}

// newPosts returns what is new in a pull request, oldest first, and the IDs of all that is seen
// then. A comment on a line waits until its review is listed as submitted.
func (s State) newPosts(p Pull) (posts []*post, seen []string) {
	seen = slices.Clone(s.Pulls[p.ID].Seen)
	reviews := map[string]*post{"": nil} // nil for those that are no news
	for _, r := range p.Reviews {
		if r.Pending {
			continue
		}
		seen, reviews[r.ID] = append(seen, r.ID), nil
		if s.isUnseen(p, r) {
			reviews[r.ID] = &post{Remark: r, kind: "review"}
			posts = append(posts, reviews[r.ID])
		}
	}
	for _, r := range p.LineComments {
		review, submitted := reviews[r.Review]
		switch {
		case !submitted && !slices.Contains(seen, r.Review):
			continue
		case !s.isUnseen(p, r):
		case review != nil && review.Author == r.Author:
			review.lines = append(review.lines, r)
		default:
			alone := &post{Remark: r, kind: "review", lines: []Remark{r}}
			alone.Body = ""
			posts = append(posts, alone)
		}
		seen = append(seen, r.ID)
	}
	for _, r := range p.Comments {
		if seen = append(seen, r.ID); s.isUnseen(p, r) {
			posts = append(posts, &post{Remark: r, kind: "comment"})
		}
	}
	slices.SortStableFunc(posts, func(a, b *post) int { return cmp.Compare(a.Time, b.Time) })
	slices.Sort(seen)
	return posts, slices.Compact(seen)
}

// mail decides by the author whether a post is mail, is quoted, and wakes (WATCH-8).
func (p post) mail(look Look, pull Pull, trust []string) []Mail {
	own := look.isUser(p.Author)
	if own {
		p.lines = slices.DeleteFunc(p.lines, func(r Remark) bool { return r.Reply })
	}
	if p.Verdict == "" && visibleText(p.Body) == "" && len(p.lines) == 0 {
		return nil
	}
	trusted := p.Author != "" && (own || p.Member || isTrusted(trust, p.Author))
	m := look.mail(p.kind, p.URL, trusted && !(own && p.kind == "comment"), p.text(look, pull, trusted))
	m.SHA, m.Pull, m.Author = pull.Head, pull.Number, p.Author
	return []Mail{m}
}

func isTrusted(trust []string, author string) bool {
	return slices.ContainsFunc(trust, func(login string) bool { return strings.EqualFold(login, author) })
}
