package inbox

import (
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"
)

// Rules: RET-5.1, RET-5.3
func TestWithRecordsOrEndsAnOwnersLimit(t *testing.T) {
	a, b := HeldLimit{Owner: "a"}, HeldLimit{"b", 20000, 60}
	for _, c := range []struct {
		publisher HeldLimit
		want      HeldLimits
	}{
		{a, HeldLimits{a, b}},
		{HeldLimit{}, HeldLimits{a, b}},
		{HeldLimit{"c", 10000, 0}, HeldLimits{a, b}},
		{HeldLimit{"c", 10001, 0}, HeldLimits{a, b, {"c", 10001, 0}}},
		{HeldLimit{"a", 0, 5}, HeldLimits{b, {"a", 0, 5}}},
		{HeldLimit{"a", 10000, 0}, HeldLimits{b}},
	} {
		if got := (HeldLimits{a, b}).With(c.publisher.Owner, c.publisher.Retention()); !slices.Equal(got, c.want) {
			t.Errorf("after %v: %v, want %v", c.publisher, got, c.want)
		}
	}
	held := HeldLimits{a}
	for i := range 100 {
		held = held.With(strconv.Itoa(i), b.Retention())
	}
	if len(held) != 1+maxEqualLimits || held[0] != a {
		t.Errorf("after many owners of one limit: %v", held)
	}
}

// Rules: RET-5.2
func TestRememberedLimitsKeepItemsOnlyAboveTheDefault(t *testing.T) {
	held := HeldLimits{{"a", 20000, 0}, {"b", 0, 60}}
	for _, c := range []struct {
		own, count, age int64
		want            bool
	}{{10000, 20000, 61, true}, {10000, 20001, 60, true}, {10000, 20001, 61, false}, {15000, 20000, 0, true}, {9999, 20000, 0, false}} {
		if got := held.Over(Retention{MaxItems: c.own}).Keep(c.count, c.age); got != c.want {
			t.Errorf("%+v: got %t", c, got)
		}
	}
}

// Above the default, an item is kept exactly if some owner's latest configuration keeps it.
// Rules: RET-5.2, RET-5.3
func TestItemIsKeptExactlyIfSomeOwnerKeepsIt(t *testing.T) {
	rng := rand.New(rand.NewPCG(5, 5))
	var held HeldLimits
	latest := map[string]Retention{}
	for step := range 5000 {
		owner, own := strconv.Itoa(rng.IntN(4)), Retention{MaxItems: 5000 * rng.Int64N(5), MaxAge: rng.Int64N(3)}
		before, saved := held, slices.Clone(held)
		held, latest[owner] = held.With(owner, own), own
		if !slices.Equal(before, saved) || !slices.Equal(held.With(owner, own), held) {
			t.Fatalf("step %d: With changes its receiver, or is not idempotent: %v", step, held)
		}
		count, age, want := 15000+5000*rng.Int64N(2)+rng.Int64N(2), rng.Int64N(4), false
		for _, r := range latest {
			want = want || (r.MaxItems == 0 || count <= r.MaxItems) && (r.MaxAge == 0 || age <= r.MaxAge)
		}
		if got := held.Keep(count, age); got != want {
			t.Fatalf("step %d: %v keeps the oldest of %d at age %d: %t; the owners have %v", step, held, count, age, got, latest)
		}
	}
}
