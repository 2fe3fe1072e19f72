package gitlab_test

import "testing"

// Nobody has to act, so the user must not be told that a rule blocks it.
// Rules: WATCH-19.6
func TestScheduledMergeIsNotBlockedByItsTime(t *testing.T) {
	simulate(t, func(r *rig) {
		request := r.Open(fix)
		request.Obstacle = "merge_time"
		r.look(0, `"obstacle"`)
		request.AutoMerge = true
		r.look(0, `"auto_merge":true`, `!"obstacle"`)
		request.Obstacle = "discussions_not_resolved"
		r.look(0, `"obstacle"`)
	})
}
