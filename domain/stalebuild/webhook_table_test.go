package stalebuild

import (
	"fmt"
	"testing"

	"github.com/tundish-go/tundish/internal/test/table"
)

// Rules: REC-5.1
func TestOnlyARerunOrANewerHeadMakesAFailureStale(t *testing.T) {
	type pair struct{ failure, later Webhook }
	isStale := func(p pair) bool { return p.later.Overtakes(p.failure) }
	failure := Webhook{branch: "fix", sha: "head", name: "CI", id: 5, attempt: 1, trigger: "push"}

	rerun := pair{failure, failure}
	rerun.later.attempt++
	row := table.Of(t, rerun, isStale)
	row("a rerun", true, nil)
	row("of another build", false, func(p *pair) { p.later.name = "Lint" })
	row("of an older run", false, func(p *pair) { p.later.id-- })
	row("of another commit", false, func(p *pair) { p.later.sha = "older" })
	row("of no commit", false, func(p *pair) { p.failure.sha, p.later.sha = "", "" })

	pushed := pair{failure, failure}
	pushed.later.id, pushed.later.sha = 6, "next"
	row = table.Of(t, pushed, isStale)
	row("a newer head", true, nil)
	row("for another event", false, func(p *pair) { p.later.trigger = "pull_request" })
	row("on no known branch", false, func(p *pair) { p.failure.branch, p.later.branch = "", "" })
}

func TestOnlyEventsOfANewHeadAreTriggers(t *testing.T) {
	for event, want := range map[string]bool{"push": true, "pull_request": true, "merge_request_event": true, "schedule": false} {
		if got := headTrigger(event); (got == event) != want {
			t.Errorf("%s: got %q", event, got)
		}
	}
}

func TestAPipelineOfAForkIsNotTheProjects(t *testing.T) {
	const payload = `{"object_kind":"pipeline","project":{"id":1,"path_with_namespace":"me/app"},"merge_request":{"source_project_id":%d}}`
	for source, isOwn := range map[int]bool{0: true, 1: true, 2: false} {
		if repo := ParseWebhook(fmt.Appendf(nil, payload, source)).repo; (repo == "me/app") != isOwn {
			t.Errorf("a pipeline from project %d is in %q", source, repo)
		}
	}
}
