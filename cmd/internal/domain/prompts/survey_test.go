package prompts

import "testing"

// Rules: OUT-22.11
func TestOnlyLargeAndRecentSurveysAreReusable(t *testing.T) {
	for _, row := range []struct {
		prompts int64
		seconds int
		want    bool
	}{
		{999, 0, false}, {1000, 0, true}, {1000, 1, false}, {1000, -1, false},
		{100_000, 99, true}, {100_000, 100, false}, {1_000_000, 119, true}, {1_000_000, 120, false},
	} {
		s := Survey{Facts: Facts{Now: ago(row.seconds)}, Total: row.prompts}
		if s.IsReusable(now) != row.want {
			t.Errorf("%+v", row)
		}
	}
}
