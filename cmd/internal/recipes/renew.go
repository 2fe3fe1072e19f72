package recipes

import (
	_ "embed"
	"encoding/json"
	"strings"

	"github.com/tundish-go/tundish/domain/inbox"
)

// earlierJSON holds the recipes of earlier releases, so that Renew can recognize subscriptions that
// were made from them. At each release, append the recipes that have changed.
//
//go:embed earlier.json
var earlierJSON string

func earlierRecipes() []Recipe {
	var stored []struct{ Name, Filter, Template, Here string }
	if err := json.Unmarshal([]byte(earlierJSON), &stored); err != nil {
		panic(err) // a test reads the file
	}
	list := make([]Recipe, len(stored))
	for i, r := range stored {
		list[i] = Recipe{Name: r.Name, Filter: r.Filter, Template: r.Template, branchExpr: r.Here}
	}
	return list
}

// Filters returns the recipe's current filter, followed by its filters in earlier releases.
func (r Recipe) Filters() []string {
	filters := []string{r.Filter}
	for _, old := range earlierRecipes() {
		if old.Name == r.Name {
			filters = append(filters, old.Filter)
		}
	}
	return filters
}

// Renew upgrades rules that were made from a recipe of this or an earlier release (REC-6). It
// returns the rules with the recipe's current filter and template, narrowed to the same branch, and
// the recipe's name. Any other rules are returned unchanged, with an empty name.
func Renew(rules inbox.Rules) (renewed inbox.Rules, name string) {
	if rules.Template == "" { // a fast path for most subscriptions
		return rules, ""
	}
	onAck := rules.Consume == inbox.OnAck
	for _, old := range append(earlierRecipes(), All()...) {
		if old.TemplateFor(onAck) == rules.Template && old.narrowedLike(rules.Filter).Filter == rules.Filter {
			current, _ := Find(old.Name)
			rules.Filter, rules.Template = current.narrowedLike(rules.Filter).Filter, current.TemplateFor(onAck)
			return rules, old.Name
		}
	}
	return rules, ""
}

// narrowedLike returns r narrowed to the branch and the worktree that filter is narrowed to. If
// filter is not narrowed to a branch, it returns r unchanged.
func (r Recipe) narrowedLike(filter string) Recipe {
	var place [2]string
	at := strings.LastIndex(filter, branchMarker)
	if at < 0 || json.Unmarshal([]byte(strings.TrimSuffix(filter[at+len(branchMarker):], ")")), &place) != nil {
		return r
	}
	if worktree := WorktreeOf(filter); worktree != "" {
		return r.ForWorktree(worktree, place[0], place[1])
	}
	return r.ForBranch(place[0], place[1])
}
