package inbox

import "testing"

// Rules: HOOK-8.2
func TestBudgetGivesUpBytesAndThenSubscriptions(t *testing.T) {
	idle := Batch{Subscription: Subscription{Name: "idle"}, Printed: true}
	first := Batch{Subscription: Subscription{Name: "first"}, Items: []int64{1}}
	second := Batch{Subscription: Subscription{Name: "second"}, Items: []int64{2}}
	two := []Batch{idle, first, second}

	for _, c := range []struct {
		name             string
		maxBytes, excess int
		batches          []Batch
		want             Budget
		isFinal          bool
	}{
		{name: "it fits exactly", maxBytes: 2000, batches: two, want: Budget{MaxBytes: 2000}, isFinal: true},
		{name: "a small excess", maxBytes: 2000, excess: 1, batches: two, want: Budget{MaxBytes: 1744}},
		{name: "a large excess", maxBytes: 2000, excess: 700, batches: two, want: Budget{MaxBytes: 1300}},
		{name: "just above the minimum", maxBytes: 401, excess: 1, batches: two, want: Budget{MaxBytes: 400}},
		{name: "at the minimum", maxBytes: 400, excess: 1, batches: two, want: Budget{MaxBytes: 400, Only: "first"}},
		{name: "one subscription has items", maxBytes: 400, excess: 1, batches: two[:2], want: Budget{MaxBytes: 400}, isFinal: true},
	} {
		got, ok := Budget{MaxBytes: c.maxBytes}.Shrink(Plan{Batches: c.batches}, c.excess)
		if got != c.want || ok == c.isFinal {
			t.Errorf("%s: got %+v and %t, want %+v and %t", c.name, got, ok, c.want, !c.isFinal)
		}
	}
}

// Rules: HOOK-8.2
func TestBudgetCoversAllSubscriptionsUnlessItNamesOne(t *testing.T) {
	if all, one := (Budget{}), (Budget{Only: "a"}); !all.Covers("a") || !one.Covers("a") || one.Covers("b") {
		t.Errorf("all covers a: %t; one covers a: %t, and b: %t", all.Covers("a"), one.Covers("a"), one.Covers("b"))
	}
}
