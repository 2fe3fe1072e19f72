package inbox

import (
	"testing"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/test/table"
)

type facts struct {
	timeouts      []int64 // the items that have timed out, all at second 1000
	rules         Rules
	position, now int64
}

func twoTimeouts() facts {
	return facts{timeouts: []int64{7, 7}, rules: Rules{Filter: "slow"}, position: 6, now: 1000}
}

// record returns the record after the timeouts, as a later process reads it.
func (f facts) record() (r SlowItem) {
	bound := BoundSubscription{Subscription: Subscription{Rules: twoTimeouts().rules}}
	for _, item := range f.timeouts {
		r = ParseSlowItem([]byte(domain.JSON(r.AfterTimeout(bound, item, 1000))))
	}
	return r
}

// Rules: PULL-15.13
func TestHooksLeaveAnItemForAWhileAfterTwoTimeouts(t *testing.T) {
	check := table.Of(t, twoTimeouts(), func(f facts) bool { return f.record().IsLeft(f.rules, f.now) })
	check("it has timed out twice", true, nil)
	check("nothing has timed out", false, func(f *facts) { f.timeouts = nil })
	check("it has timed out once", false, func(f *facts) { f.timeouts = []int64{7} })
	check("two items have timed out once each", false, func(f *facts) { f.timeouts = []int64{6, 7} })
	check("the filter has changed", false, func(f *facts) { f.rules.Filter = "quick" })
	check("the template has changed", false, func(f *facts) { f.rules.Template = "quick" })
	check("the first pause is nearly over", true, func(f *facts) { f.now = 1059 })
	check("the first pause is over", false, func(f *facts) { f.now = 1060 })
	check("the second pause is nearly over", true, func(f *facts) { f.timeouts, f.now = []int64{7, 7, 7}, 1119 })
	check("the second pause is over", false, func(f *facts) { f.timeouts, f.now = []int64{7, 7, 7}, 1120 })
	check("the longest pause is nearly over", true, func(f *facts) { f.timeouts, f.now = make([]int64, 100), 4599 })
	check("the longest pause is over", false, func(f *facts) { f.timeouts, f.now = make([]int64, 100), 4600 })
	check("the clock was set back", false, func(f *facts) { f.now = 999 })
}

// Rules: PULL-15.14
func TestAnItemHoldsUpItsReaderUntilItIsReadOrTheRulesChange(t *testing.T) {
	check := table.Of(t, twoTimeouts(), func(f facts) bool { return f.record().HoldsUp(f.rules, f.position) })
	check("it has timed out twice", true, nil)
	check("it has timed out once", false, func(f *facts) { f.timeouts = []int64{7} })
	check("it has been read", false, func(f *facts) { f.position = 7 })
	check("the filter has changed", false, func(f *facts) { f.rules.Filter = "quick" })
}

func TestADamagedRecordCountsAsNone(t *testing.T) {
	if r := ParseSlowItem([]byte(`{"item":7,"timeouts":"two"}`)); r != (SlowItem{}) {
		t.Errorf("got %+v", r)
	}
}
