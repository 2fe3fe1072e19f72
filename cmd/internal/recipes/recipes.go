// Package recipes holds ready-made subscriptions for the events that GitHub, GitLab, Slack and cron
// jobs publish. Each recipe is an embedded folder with its jq expressions and a sample event. Start
// reading at [Recipe]; renew.go upgrades subscriptions that were made from older recipes.
package recipes

import (
	"embed"
	"encoding/json"
	"fmt"
	"strings"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
)

//go:embed */*.jq */*.json
var files embed.FS

// Watch is the name of the recipe for the items of tundish watch.
const Watch = "github-watch"

// Recipe is a ready-made subscription.
type Recipe struct {
	Name             string // also the default name of the subscription
	Queue            string
	About            string // describes the events that it selects
	Filter           string // jq on one line
	Template         string // jq on one line
	Sample           []byte // JSON of an event that the filter selects
	NarrowingWarning string // a warning about events that are lost when ForBranch narrows it; may be empty
	// branchExpr is the jq expression in here.jq, which computes [repository, branch] from an
	// event's payload. It is empty if the recipe's events are not about branches.
	branchExpr string
}

// catalog returns the recipes, without the fields that are read from their files.
func catalog() []Recipe {
	return []Recipe{
		{Name: "github-ci", Queue: "github", About: "failed workflow runs and checks of GitHub"},
		{
			Name: "github-review", Queue: "github", About: "reviews, review requests and comments on pull requests of GitHub",
			NarrowingWarning: "plain comments on a pull request will not arrive, because their webhooks name no branch; tundish init --watch delivers them",
		},
		{Name: Watch, Queue: inbox.WatchQueue, About: "failed builds, reviews and conflicts that tundish watch finds"},
		{Name: "gitlab-ci", Queue: "gitlab", About: "failed pipelines of GitLab"},
		{Name: "slack", Queue: "slack", About: "mentions of your Slack app, and direct messages to it"},
		{Name: "jobs", Queue: "jobs", About: "failed cron jobs: see tundish docs queues"},
	}
}

// QueueOf returns the queue of a recipe, or "" if there is no such recipe. Unlike Find, it is fast
// enough for a hook.
func QueueOf(name string) string {
	for _, r := range catalog() {
		if r.Name == name {
			return r.Queue
		}
	}
	return ""
}

// All returns the recipes in the order in which they are listed.
func All() []Recipe {
	list := catalog()
	for i := range list {
		r := &list[i]
		r.Filter, r.Template, r.branchExpr = r.readExpression("filter"), r.readExpression("template"), r.readExpression("here")
		r.Sample, _ = files.ReadFile(r.Name + "/sample.json")
	}
	return list
}

// Find returns the named recipe, and reports whether it exists.
func Find(name string) (Recipe, bool) {
	for _, r := range All() {
		if r.Name == name {
			return r, true
		}
	}
	return Recipe{}, false
}

// readExpression reads one of the recipe's jq files as a single line. It returns "" if there is no
// such file.
func (r Recipe) readExpression(name string) string {
	text, _ := files.ReadFile(r.Name + "/" + name + ".jq")
	lines := strings.Split(strings.TrimSpace(string(text)), "\n")
	for i, line := range lines {
		lines[i] = strings.TrimSpace(line)
	}
	return strings.Join(lines, " ")
}

// HasBranch reports whether the events are about branches.
func (r Recipe) HasBranch() bool { return r.branchExpr != "" }

// HasBranchEvents reports whether name is a recipe whose events are about branches. Unlike Find, it is fast
// enough for a hook.
func HasBranchEvents(name string) bool {
	_, err := files.ReadFile(name + "/here.jq")
	return err == nil
}

// ForBranch returns the recipe narrowed to events about one branch of a repository such as me/app. The
// recipe must satisfy HasBranch.
func (r Recipe) ForBranch(repository, branch string) Recipe {
	r.Filter = "(" + r.Filter + ") and (.payload | " + r.branchExpr + " | .[0] |= ascii_downcase" + branchSuffix(repository, branch)
	return r
}

// ForServer returns the poller's recipe narrowed to the news of one server, such as github.com. The items that releases
// before 0.3.0 have stored name no server. Such an item is selected if its id is greater than unnamedAfter.
func (r Recipe) ForServer(server string, unnamedAfter int64) Recipe {
	r.Filter = fmt.Sprintf("(%s) and (.payload.host == %s or .payload.host == null and .id > %d)", r.Filter, domain.JSON(server), unnamedAfter)
	return r
}

// TemplateFor returns the template to store in a subscription. The template's output begins with
// the item's tag, such as [ci#17], with which an agent can ack or show the item. onAck says that
// the subscription uses --consume on-ack. The template then omits the tag, because a pull adds it.
func (r Recipe) TemplateFor(onAck bool) string {
	if onAck {
		return r.Template
	}
	return `"[\(.queue)#\(.id)] " + (` + r.Template + ")"
}

// IsAbout reports whether filter was made by ForBranch for this repository and branch.
func IsAbout(filter, repository, branch string) bool {
	return strings.HasSuffix(filter, branchSuffix(repository, branch))
}

// branchMarker precedes the repository and the branch in a narrowed filter.
const branchMarker = " | . == "

// branchSuffix returns the end of a filter that ForBranch has narrowed.
func branchSuffix(repository, branch string) string {
	place, err := json.Marshal([]string{strings.ToLower(repository), branch})
	if err != nil {
		panic(err) // strings always encode
	}
	return branchMarker + string(place) + ")"
}

// worktreeMarker follows the worktree's path in a filter that ForWorktree has made.
const worktreeMarker = " as $worktree | "

// ForWorktree is like ForBranch, but for the sessions in one worktree. It records the worktree's
// path in the filter, as a jq variable that does not affect the result (SES-10).
func (r Recipe) ForWorktree(worktree, repository, branch string) Recipe {
	r.branchExpr = domain.JSON(worktree) + worktreeMarker + r.branchExpr
	return r.ForBranch(repository, branch)
}

// WorktreeOf returns the worktree that ForWorktree has put into a filter, or "".
func WorktreeOf(filter string) string {
	before, _, marked := strings.Cut(filter, `"`+worktreeMarker)
	if !marked {
		return ""
	}
	start := max(0, strings.LastIndex(before, ` "`))
	quoted := before[start:] + `"`
	var worktree string
	_ = json.Unmarshal([]byte(quoted), &worktree) // after an error, worktree stays empty
	return worktree
}
