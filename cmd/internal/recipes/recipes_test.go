package recipes

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/adapters/jq"
	"github.com/tundish-go/tundish/internal/test/githubtest"
	"github.com/tundish-go/tundish/ports"
)

// try is render for an event whose text must be one line.
func try(t *testing.T, engine *jq.Engine, r Recipe, payload []byte) string {
	t.Helper()
	text := render(t, engine, r, payload)
	if strings.ContainsAny(text, "\n\r\t") {
		t.Errorf("%s gives %q", r.Name, text)
	}
	return text
}

// render returns the text that an agent reads for an event, or "" if it is not selected. The
// engine remembers what it has compiled.
func render(t *testing.T, engine *jq.Engine, r Recipe, payload []byte) string {
	t.Helper()
	ctx := context.Background()
	filter, err := engine.Filter(r.Filter)
	if err != nil {
		t.Fatalf("%s: %v", r.Name, err)
	}
	template, err := engine.Template(r.TemplateFor(false))
	if err != nil {
		t.Fatalf("%s: %v", r.Name, err)
	}
	doc := ports.Document{ID: 17, Queue: r.Queue, Payload: payload}
	matched, err := filter.Match(ctx, doc)
	if err != nil {
		t.Fatalf("%s: the filter fails: %v\n%.300s", r.Name, err, payload)
	}
	if !matched {
		return ""
	}
	text, err := template.Render(ctx, doc)
	if err != nil || text == "" || strings.Contains(text, "null") {
		t.Errorf("%s gives %q, %v", r.Name, text, err)
	}
	return text
}

// Rules: REC-2.1, REC-2.2, REC-2.3
func TestEachRecipeSelectsAndPrintsItsSample(t *testing.T) {
	engine := jq.New()
	want := map[string]string{
		"github-ci":     "me/app: test failed on fix/login at 9f2c1e7. Log: gh run view 8123456789 --repo me/app --log-failed",
		"github-review": "me/app#12 (Remember the last page): anna requested changes. Read: gh api repos/me/app/pulls/12/reviews/2314567890 --jq .body | The new page needs a test. Please also rename `tmp`.",
		"github-watch":  "me/app: test failed on fix/login at 9f2c1e7.",
		"gitlab-ci":     "me/app: unit failed on fix/login at 9f2c1e7. Log: glab ci trace 50122 --repo me/app",
		"slack":         "Slack: U07ANNA01 in C07BUILDS1, thread 1765970000.000100: <@U07AGENT1> is the login page fixed?",
		"jobs":          "backup failed with exit code 3. Log: tundish show 17 | no space left on device",
	}
	for _, r := range All() {
		if got := try(t, engine, r, r.Sample); got != "["+r.Queue+"#17] "+want[r.Name] {
			t.Errorf("%s:\n%s\nwant\n%s", r.Name, got, want[r.Name])
		}
	}
}

// webhook is an event with a payload that a test can edit.
type webhook struct {
	Event   string
	Payload map[string]any
}

func decoded(t *testing.T, events []githubtest.Webhook) (list []webhook) {
	t.Helper()
	for _, event := range events {
		w := webhook{Event: event.Event}
		if err := json.Unmarshal(event.Payload, &w.Payload); err != nil {
			t.Fatal(err)
		}
		list = append(list, w)
	}
	return list
}

func encoded(t *testing.T, value any) []byte {
	t.Helper()
	text, err := json.Marshal(value)
	if err != nil {
		t.Fatal(err)
	}
	return text
}

// None of the events is a failure that counts. Those that would be one are
// selected once their conclusion says so.
// Rules: REC-2.1, REC-2.2
func TestGitHubWebhooksAreSelectedOnlyWhenTheyFail(t *testing.T) {
	engine := jq.New()
	ci, _ := Find("github-ci")
	review, _ := Find("github-review")
	selected := map[string]int{}
	events, areReal := githubtest.Webhooks(t)
	for _, w := range decoded(t, events) {
		action, _ := w.Payload["action"].(string)
		if text := try(t, engine, ci, encoded(t, w.Payload)); text != "" {
			t.Errorf("%s %s is selected: %s", w.Event, action, text)
		}
		if w.Event == "pull_request_review" { // all are empty, and by the pull request's author
			if text := try(t, engine, review, encoded(t, w.Payload)); text != "" {
				t.Errorf("the review around an own reply is selected: %s", text)
			}
			w.Payload["sender"] = map[string]any{"login": "reviewer"}
		}
		if try(t, engine, review, encoded(t, w.Payload)) != "" {
			selected[w.Event+" "+action]++
		}
		run, ok := w.Payload[w.Event].(map[string]any)
		if !ok || w.Event != "workflow_run" && w.Event != "check_run" {
			continue
		}
		app, _ := run["app"].(map[string]any)
		for _, conclusion := range []string{"failure", "timed_out", "startup_failure", "cancelled", "success"} {
			run["conclusion"] = conclusion
			want := action == "completed" && app["slug"] != "github-actions" && conclusion != "cancelled" && conclusion != "success"
			if text := try(t, engine, ci, encoded(t, w.Payload)); (text != "") != want {
				t.Errorf("%s %s with %s: %q", w.Event, action, conclusion, text)
			}
		}
	}

	want := "map[pull_request review_requested:1 pull_request_review submitted:1 pull_request_review_comment created:1]"
	if areReal {
		want = "map[pull_request review_requested:1 pull_request_review submitted:3 pull_request_review_comment created:3]"
	}
	if got := fmt.Sprint(selected); got != want {
		t.Errorf("%s selects %s, want %s", review.Name, got, want)
	}
}

// Rules: REC-3.1
func TestNarrowedRecipeSelectsOnlyItsBranch(t *testing.T) {
	engine := jq.New()
	for _, r := range All() {
		if r.HasBranch() == (r.Name == "slack" || r.Name == "jobs") {
			t.Errorf("%s has a branch: %t", r.Name, r.HasBranch())
		}
		if !r.HasBranch() {
			continue
		}
		if mine := r.ForBranch("Me/App", "fix/login"); try(t, engine, mine, r.Sample) == "" || !IsAbout(mine.Filter, "me/app", "fix/login") {
			t.Errorf("%s does not select an event of its branch", r.Name)
		}
		for _, place := range [][2]string{{"me/app", "main"}, {"me/other", "fix/login"}, {"me/app", `fix"\(1)`}} {
			if other := r.ForBranch(place[0], place[1]); try(t, engine, other, r.Sample) != "" || IsAbout(other.Filter, "me/app", "fix/login") {
				t.Errorf("%s selects an event of another branch than %q", r.Name, place)
			}
		}
	}
}

// Rules: SES-10.1
func TestTheFilterKeepsTheWorktree(t *testing.T) {
	r, _ := Find("github-ci")
	for _, path := range []string{"/src/app", `/my "app" \(1) `, "/größe\n"} {
		here := r.ForWorktree(path, "me/app", "fix/login")
		if got := WorktreeOf(here.Filter); got != path || try(t, jq.New(), here, r.Sample) == "" {
			t.Errorf("the worktree of %s is %q", here.Filter, got)
		}
	}
}
