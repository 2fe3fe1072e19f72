package session

import (
	"slices"
	"strconv"
	"testing"
)

func TestSetAsideKeepsTheLatestEntriesOnce(t *testing.T) {
	set := SetAside{"a", "b", "c"}.With([]string{"a"}).Without([]string{"c"})
	if !slices.Equal(set, SetAside{"b", "a"}) {
		t.Errorf("got %q", set)
	}
	for i := range maxSetAside - 1 {
		set = set.With([]string{strconv.Itoa(i)})
	}
	if len(set) != maxSetAside || set[0] != "a" {
		t.Errorf("%d entries are left, and the oldest is %q", len(set), set[0])
	}
}
