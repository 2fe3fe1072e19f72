package outbox

import (
	"testing"
	"time"
)

// Rules: OUT-9.4
func TestFateOfADedupeRecord(t *testing.T) {
	accepted, ended := time.Unix(100, 0), time.Unix(200, 0)
	lane := []Entry{{ID: "ob_other"}, {ID: "ob_1", Status: StatusError}}
	for name, row := range map[string]struct {
		record Dedupe
		want   Fate
	}{
		"given up, and still there": {
			Dedupe{EntryID: "ob_1", AcceptedAt: accepted},
			Fate{State: StateWaiting, ID: "ob_1", AcceptedAt: accepted, Entry: &lane[1]},
		},
		"delivered": {
			Dedupe{EntryID: "ob_2", AcceptedAt: accepted, Final: StatusDelivered, EndedAt: ended},
			Fate{State: StateDelivered, ID: "ob_2", AcceptedAt: accepted, EndedAt: ended},
		},
		"dismissed": {
			Dedupe{EntryID: "ob_2", AcceptedAt: accepted, Final: StatusDismissed, EndedAt: ended},
			Fate{State: StateDismissed, ID: "ob_2", AcceptedAt: accepted, EndedAt: ended},
		},
		"its entry is missing": {Dedupe{EntryID: "ob_2", AcceptedAt: accepted}, Fate{State: StateUnknown}},
	} {
		if got := row.record.Fate(lane); got != row.want {
			t.Errorf("%s: got %+v, want %+v", name, got, row.want)
		}
	}
}
