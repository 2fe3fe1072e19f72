package domain

import "testing"

func TestChangesIsTheEditDistance(t *testing.T) {
	for _, tt := range []struct {
		a, b string
		want int
	}{
		{"", "", 0}, {"", "abc", 3}, {"abc", "", 3}, {"reviewer", "reviewer", 0}, {"reviwer", "reviewer", 1}, {"reviewers", "reviewer", 1},
		{"erviewer", "reviewer", 1}, {"plannar", "planner", 1}, {"ca", "abc", 3}, {"kitten", "sitting", 3}, {"né", "ne", 1},
	} {
		if got := editDistance([]rune(tt.a), []rune(tt.b)); got != tt.want {
			t.Errorf("%q to %q: %d, want %d", tt.a, tt.b, got, tt.want)
		}
	}
}
