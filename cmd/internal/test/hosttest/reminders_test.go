//go:build linux

package hosttest_test

import "testing"

// TestAnAgentTakesBackItsReminderUnattended uses the shell in Claude Code, which has a rule for each
// command, and the MCP tools in Codex, which would ask before one that deletes.
// Rules: SES-2.14
func TestAnAgentTakesBackItsReminderUnattended(t *testing.T) {
	installed(t)
	t.Parallel()
	r := newRun(t, claude{}, codex{})
	r.writeJSON(claude{}.settings(r), claudeModes["manual"])
	r.setUp()

	a := r.open(claude{}, "app", "app.claude")
	r.contains(a.unattended(a.order(a.host.shell("tundish send app.claude 'look at the deploy' --delay 20m"))), "scheduled 1")
	r.contains(a.unattended(a.order(a.host.shell("tundish list --scheduled"))), "look at the deploy")
	r.contains(a.unattended(a.order(a.host.shell("tundish unschedule 1"))), "unscheduled 1")

	h := codex{}
	b := r.open(h, "app", "app.codex")
	b.unattended(b.order(h.tool("send", object{"to": b.name, "text": "look at the tests", "delay": "20m"})))
	r.contains(b.unattended(b.order(h.tool("list_scheduled", object{}))), "look at the tests")
	r.contains(b.unattended(b.order(h.tool("unschedule", object{"number": 2}))), "unscheduled")
	if left := r.tundish("list", "--scheduled"); left != "" {
		t.Errorf("still scheduled: %s", left)
	}
}
