package outbox

import (
	"testing"

	"github.com/tundish-go/tundish/domain/outbox"
)

func TestAScanStopsOnlyWhenTheLanesWithinTheirShareFillTheQueue(t *testing.T) {
	for _, c := range []struct {
		name                 string
		within, over         int // lanes found before
		overShare            bool
		wantWithin, wantOver int
		wantMore, wantGoOn   bool
	}{
		{name: "within its share", wantWithin: 1, wantGoOn: true},
		{name: "over its share", overShare: true, wantOver: 1, wantGoOn: true},
		{name: "too many over their share", over: maxQueue, overShare: true, wantOver: maxQueue, wantMore: true, wantGoOn: true},
		{name: "behind too many over their share", over: maxQueue, wantWithin: 1, wantOver: maxQueue, wantGoOn: true},
		{name: "a full queue", within: maxQueue, wantWithin: maxQueue, wantMore: true},
		{name: "over its share at a full queue", within: maxQueue, overShare: true, wantWithin: maxQueue, wantMore: true},
	} {
		found := laneCandidates{withinShare: make([]outbox.Lane, c.within), overShare: make([]outbox.Lane, c.over)}
		goOn := found.add(outbox.Lane{Workspace: "web", Session: "ses"}, c.overShare)
		if len(found.withinShare) != c.wantWithin || len(found.overShare) != c.wantOver {
			t.Errorf("%s: %d lanes within their share and %d over it, want %d and %d",
				c.name, len(found.withinShare), len(found.overShare), c.wantWithin, c.wantOver)
		}
		if found.more != c.wantMore || goOn != c.wantGoOn {
			t.Errorf("%s: more is %v and add returned %v, want %v and %v", c.name, found.more, goOn, c.wantMore, c.wantGoOn)
		}
	}
}
