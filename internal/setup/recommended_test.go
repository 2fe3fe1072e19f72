package setup

import "testing"

// Rules: SES-1.8
func TestAYesToWakingKeepsTheFlagsOfHostsThatWakeAlready(t *testing.T) {
	m := newMachine(t)
	m.install(t, Request{Host: "claude-code", Wake: on, WakeEvery: "10m"})
	m.install(t, Request{Host: "pi"})

	request := m.request(Request{})
	request.TurnOn(Waking)
	plan, err := NewPlan(t.Context(), m.deps, request)
	if err != nil {
		t.Fatal(err)
	}
	const want = ".gemini/settings.json .pi/agent/extensions/tundish-wake.js"
	if files, _ := m.describe(plan); files != want {
		t.Errorf("it changes %q, want %q", files, want)
	}
}
