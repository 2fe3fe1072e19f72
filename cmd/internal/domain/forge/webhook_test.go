package forge

import "testing"

// The rules themselves are tested in internal/domain/stalebuild.
func TestAPushOvertakesTheFailureOfTheHeadThatItReplaces(t *testing.T) {
	failure := ParseWebhook([]byte(`{"workflow_run":{"id":5,"head_branch":"fix","head_sha":"old","conclusion":"failure"}}`))
	push := ParseWebhook([]byte(`{"ref":"refs/heads/fix","before":"old"}`))
	if !push.Overtakes(failure) {
		t.Error("the push does not overtake the failure")
	}
	if failure.Overtakes(push) {
		t.Error("the failure overtakes the push")
	}
}
