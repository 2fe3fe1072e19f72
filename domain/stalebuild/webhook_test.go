package stalebuild

import (
	"strings"
	"testing"
)

// Rules: REC-5.1, REC-5.2
func TestLaterEventsOvertakeAFailedBuild(t *testing.T) {
	const (
		repo     = `{"repository":{"full_name":"me/app"},`
		run      = repo + `"workflow_run":{"id":50,"run_attempt":2,"name":"test","event":"push","head_branch":"fix","head_sha":"old","conclusion":"failure"}}`
		check    = repo + `"check_run":{"id":50,"name":"test","head_sha":"old","check_suite":{"id":7,"head_branch":"fix"},"conclusion":"failure"}}`
		status   = repo + `"id":50,"context":"test","sha":"old","state":"failure","branches":[{"name":"fix","commit":{"sha":"old"}}]}`
		push     = repo + `"ref":"refs/heads/fix","before":"old"}`
		pipeline = `{"object_kind":"pipeline","project":{"id":1,"path_with_namespace":"me/app"},"merge_request":{"source_project_id":1},
			"object_attributes":{"id":50,"ref":"fix","sha":"old","source":"push","status":"failed"}}`
	)
	// edit replaces each first word of a pair with the second.
	edit := func(event, pairs string) string { return strings.NewReplacer(strings.Fields(pairs)...).Replace(event) }
	for _, c := range []struct {
		name, failure, later string
		want                 bool
	}{
		{"sent again", run, run, false},
		{"passed later", run, edit(run, "50 51 failure success"), true},
		{"failed later", run, edit(run, "50 51"), false},
		{"next attempt", run, edit(run, ":2 :3"), true},
		{"earlier attempt", run, edit(run, ":2 :1 failure success"), false},
		{"new head", run, edit(run, "50 51 old new test lint"), true},
		{"older commit ends last", run, edit(run, "50 49 old older failure success"), false},
		{"another workflow", run, edit(run, "50 51 test lint failure success"), false},
		{"another trigger", run, edit(run, "50 51 push pull_request failure success"), false},
		{"another branch", run, edit(run, "50 51 old new fix main failure success"), false},
		{"a fork", run, edit(run, `50 51,"head_repository":{"full_name":"x/app"} old new failure success`), false},
		{"deployment of another commit", edit(run, "push deployment"), edit(run, "push deployment 50 51 old older"), false},
		{"push", run, push, true},
		{"the push that began it", run, edit(push, "old older"), false},
		{"push to another branch", run, edit(push, "fix main"), false},
		{"check passed", check, edit(check, "failure success"), true},
		{"check of another app", check, edit(check, "50 51 7 8 failure success"), false},
		{"check of another commit", check, edit(check, "50 51 old older failure success"), false},
		{"check and push", check, push, true},
		{"status passed", status, edit(status, "50 51 failure success"), true},
		{"another context", status, edit(status, "50 51 test lint failure success"), false},
		{"status and push", status, push, true},
		{"still the head of another branch", edit(status, `[ [{"name":"main","commit":{"sha":"old"}},`), push, false},
		{"pipeline retried", pipeline, edit(pipeline, "failed success"), true},
		{"pipeline of a new head", pipeline, edit(pipeline, "50 51 old new"), true},
		{"child pipeline", pipeline, edit(pipeline, "50 51 push parent_pipeline failed success"), false},
		{"pipeline of a fork", pipeline, edit(pipeline, `50 51 old new _id":1 _id":2`), false},
		{"no event", run, `[1]`, false},
		{"no events", `{}`, `{}`, false},
	} {
		if got := ParseWebhook([]byte(c.later)).Overtakes(ParseWebhook([]byte(c.failure))); got != c.want {
			t.Errorf("%s: got %t for %s", c.name, got, c.later)
		}
	}
}
