package github

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"

	gh "github.com/google/go-github/v93/github"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/forge"
)

// settleTime is how many seconds a pull request may lag behind a push.
const settleTime = 25

// calm says since when nothing has happened that changes a branch's pull requests.
type calm struct {
	Signs string
	Since int64
}

// pullPages returns the cache for the pull requests in a repository. Their answers contain the
// repository, so each push or star makes them cost a request. Once that has happened, they are
// reused while answers without the repository show no change (WATCH-4).
func (s *survey) pullPages(ctx context.Context, repo string) (cache, error) {
	last, pulls := recalled[[]pull](s.cache, firstPage(s.pullList(repo, "all")))
	if !last.Noisy || last.More || len(pulls) == 0 || s.noSigns[repo] {
		return s.cache, nil
	}
	signs, err := s.signs(ctx, repo, pulls)
	if err != nil {
		s.noSigns[repo] = optional(err) == nil
		return s.cache, optional(err)
	}
	computing := slices.ContainsFunc(pulls, func(p pull) bool {
		_, whole := recalled[pull](s.cache, under(repo, "/pulls/%d", p.Number))
		return !p.Closed && whole.Mergeable == forge.Undecided
	})
	key, now := "calm "+repo, calm{}
	if json.Unmarshal(s.old[key].Facts, &now) != nil || now.Signs != signs {
		now = calm{signs, s.Now().Unix()}
	}
	if s.used[key] = (page{Facts: json.RawMessage(domain.JSON(now))}); computing {
		return s.cache, nil
	}
	pages := s.reusing(seldom)
	pages.notBefore = now.Since + settleTime
	return pages, nil
}

// signs returns a text that changes when a pull request is opened, edited or closed, or can
// have got a conflict. pulls has the known ones, newest first.
func (s *survey) signs(ctx context.Context, repo string, pulls []pull) (string, error) {
	signs := s.look.Head
	open := slices.DeleteFunc(slices.Clone(pulls), func(p pull) bool { return p.Closed })
	if len(open) == 0 {
		opened, err := list(ctx, s.cache, s.pullList(repo, "open"), bare, pullOf)
		if err != nil {
			return "", err
		}
		base, err := tip(ctx, s.shared(), repo, pulls[0].Base) // one may be opened and merged between two looks
		return fmt.Sprint(signs, " ", len(opened), " ", base), err
	}
	for _, p := range open {
		issue, err := get(ctx, s.cache, under(repo, "/issues/%d", p.Number), func(i *gh.Issue) (string, bool) {
			return fmt.Sprint(i.GetState(), " ", unix(i.UpdatedAt), i.GetComments()), i.State != nil
		})
		if err != nil {
			return "", err
		}
		base, err := tip(ctx, s.shared(), repo, p.Base)
		if err != nil {
			return "", err
		}
		signs += " " + issue + " " + base
	}
	return signs, nil
}
