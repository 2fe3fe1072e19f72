package periodic

import "testing"

// Databases hold these names, so they must not change.
// Rules: LIB-12.3
func TestTheIDOfAJobIsStable(t *testing.T) {
	if got := ID("reports", "weekly"); got != "4f3073a765a3cf39c8ea905716864449" {
		t.Errorf("got %s", got)
	}
}

// Rules: CARE-8.4
func TestIsID(t *testing.T) {
	id := ID("reports", "weekly")
	for text, want := range map[string]bool{id: true, "": false, id[1:]: false, id + "0": false, id[:9] + "G" + id[10:]: false} {
		if got := IsID(text); got != want {
			t.Errorf("%q: got %t", text, got)
		}
	}
}

// Rules: LIB-12.9, LIB-12.10, LIB-12.11
func TestWhatARecordProves(t *testing.T) {
	const now, hour, day = 1_800_000_000, 3600, 86400
	type verdict struct{ needsConfirmation, isListed, isExpected bool }
	healthy := verdict{isListed: true, isExpected: true}
	unconfirmed := verdict{needsConfirmation: true, isListed: true, isExpected: true}
	unattended := verdict{needsConfirmation: true, isListed: true}

	for _, row := range []struct {
		name   string
		change func(*Record)
		want   verdict
	}{
		{"just confirmed", func(*Record) {}, healthy},
		{"confirmed within the hour", func(r *Record) { r.SeenAt -= hour - 1 }, healthy},
		{"confirmed an hour ago", func(r *Record) { r.SeenAt -= hour }, unconfirmed},
		{"confirmed two hours ago", func(r *Record) { r.SeenAt -= 2 * hour }, unconfirmed},
		{"silent for longer", func(r *Record) { r.SeenAt -= 2*hour + 1 }, unattended},
		{"silent for 30 days", func(r *Record) { r.SeenAt -= 30 * day }, unattended},
		{"silent for over 30 days", func(r *Record) { r.SeenAt -= 30*day + 1 }, verdict{needsConfirmation: true}},
		{"confirmed by a clock that is a little ahead", func(r *Record) { r.SeenAt += 60 }, healthy},
		{"confirmed by a clock that was a day ahead", func(r *Record) { r.SeenAt += day }, unattended},
		{"a minute late", func(r *Record) { r.Due = now - 60 }, healthy},
		{"overdue", func(r *Record) { r.Due = now - 61 }, verdict{isListed: true}},
		{"ended", func(r *Record) { r.Due, r.SeenAt = 0, now-hour }, verdict{}},
		{"without a name", func(r *Record) { r.Queue, r.Key = "", "" }, verdict{isExpected: true}},
		{"stored by 0.14.0", func(r *Record) { *r = Record{Progress: r.Progress} }, verdict{needsConfirmation: true}},
	} {
		r := Record{Queue: "reports", Key: "nightly", Progress: Progress{Due: now + day}, SeenAt: now}
		row.change(&r)
		if got := (verdict{r.NeedsConfirmation(now), r.IsListed(now), r.IsExpected(now)}); got != row.want {
			t.Errorf("%s: got %+v, want %+v", row.name, got, row.want)
		}
	}
}
