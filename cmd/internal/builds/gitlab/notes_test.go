package gitlab

import (
	"encoding/json"
	"fmt"
	"testing"
)

// Rules: WATCH-19.10
func TestOnlyATrainsOwnRemovalIsADrop(t *testing.T) {
	const removed = "removed this merge request from the merge train"
	for i, c := range []struct {
		events    []string
		isDropped bool
	}{
		{[]string{"started a merge train", removed + " because the pipeline did not succeed", "added 1 label"}, true},
		{[]string{removed}, false},
		{[]string{removed + " because it has a conflict", "added 1 commit [Compare with previous version](/diffs)"}, false},
		{[]string{removed + " because source branch was updated"}, false},
		{[]string{removed + " because the pipeline did not succeed", "added this merge request to the merge train at position 2"}, false},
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
			t.Errorf("case %d: got %d", i, at)
		}
	}
}
