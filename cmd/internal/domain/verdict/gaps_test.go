package verdict

import (
	"strings"
	"testing"
)

// Rules: WATCH-5.8
func TestUnreadChecksAreNoPass(t *testing.T) {
	v := Of(Facts{Checks: []Check{{Name: "lint", Outcome: Succeeded}}, Unread: true})
	if v.State != Incomplete || v.LooksClean() || v.IsFinished() || v.Caveat() != "partly unknown" || !strings.Contains(v.Text("here"), "is unknown") {
		t.Errorf("the verdict is %+v: %s", v, v.Text("here"))
	}
}

// Rules: WATCH-2.5
func TestRunThatIsLeftOutHasAReason(t *testing.T) {
	for origin, want := range map[Origin]string{
		{Trigger: FollowUp, Actor: "ann"}:  "it follows no run",
		{Trigger: Unrelated, Actor: "ann"}: `the event "web" started it`,
		{Trigger: Request}:                 `the event "web" started it`,
		{Trigger: Request, Actor: "ann"}:   "ann started it (web)",
	} {
		if got := origin.WhyLeftOut("web"); !strings.HasPrefix(got, want) {
			t.Errorf("%+v: got %q, want %q", origin, got, want)
		}
	}
}
