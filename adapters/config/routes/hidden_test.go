package routes

import (
	"strings"
	"testing"

	"github.com/tundish-go/tundish/adapters/config"
	"github.com/tundish-go/tundish/app/outbox"
)

// Rules: OUT-22.9
func TestDeliverWarnsOnlyOfSettingsThatItOverrides(t *testing.T) {
	for _, c := range []struct {
		flag       string
		configured []config.Route
		lost       string
	}{
		{"", []config.Route{{}}, ""},
		{"", []config.Route{{Workspace: "api"}, {Verify: "v"}}, "verifier"},
		{"web", []config.Route{{Workspace: "w*", Ledger: "l", Order: outbox.OrderStrict}}, "ledger and strict order"},
		{"w*", []config.Route{{Workspace: "web", Idempotent: true}}, "setting idempotent"},
		{"web-*", []config.Route{{Workspace: "*-prod", Verify: "v"}}, "verifier"},
		{"web-*", []config.Route{{Workspace: "api-*", Verify: "v"}}, ""},
		{"*-test", []config.Route{{Workspace: "*-prod", Verify: "v"}}, ""},
		{"web", []config.Route{{Workspace: "web"}, {Verify: "v"}}, ""},
	} {
		got := strings.Join(HiddenWarnings([]outbox.Route{{Workspace: c.flag}}, c.configured), "\n")
		if (got == "") != (c.lost == "") || !strings.Contains(got, c.lost) {
			t.Errorf("%+v: %q", c, got)
		}
	}
}
