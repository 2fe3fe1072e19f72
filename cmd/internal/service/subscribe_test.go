package service

import (
	"strings"
	"testing"
)

func TestIDListJoinsAndShortensIDs(t *testing.T) {
	if got := idList([]int64{3, 5}); got != "3, 5" {
		t.Error(got)
	}
	if got := idList(make([]int64, 23)); !strings.HasSuffix(got, "0, 0 and 3 more") {
		t.Error(got)
	}
}
