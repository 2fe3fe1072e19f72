package gitlab

import (
	"encoding/json"
	"fmt"
	"testing"
)

// Rules: WATCH-19.10
func TestOnlyATrainsOwnRemovalIsADrop(t *testing.T) {
	const removed = "removed this merge request from the merge train"
	for _, c := range []struct {
		name      string
		events    []string
		isDropped bool
	}{
		{"the train's pipeline has failed", []string{"started a merge train", removed + " because the pipeline did not succeed", "added 1 label"}, true},
		{"a person has removed it", []string{removed}, false},
		{"a push follows the drop", []string{removed + " because it has a conflict", "added 1 commit [Compare with previous version](/diffs)"}, false},
		{"a push has caused the removal", []string{removed + " because source branch was updated"}, false},
		{"it is back on the train", []string{removed + " because the pipeline did not succeed", "added this merge request to the merge train at position 2"}, false},
	} {
		var all []note
		for _, body := range c.events {
			var d discussion
			if err := json.Unmarshal(fmt.Appendf(nil, `{"notes":[{"system":true,"created_at":"2026-01-01T00:00:00Z","body":%q}]}`, body), &d); err != nil {
				t.Fatal(err)
			}
			notes, _ := notesOf(&d)
			all = append(all, notes...)
		}
		if at := droppedAt(all); (at != 0) != c.isDropped {
			t.Errorf("%s: got %d", c.name, at)
		}
	}
}
