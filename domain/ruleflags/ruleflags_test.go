package ruleflags

import (
	"strings"
	"testing"

	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/test/rulestest"
	"github.com/tundish-go/tundish/internal/test/table"
)

func line(flags []Flag) string { return strings.Join(Words(flags), " ") }

// Rules: SURE-1.1
func TestLeaseRulesNeedLeases(t *testing.T) {
	leasing := inbox.DefaultRules("q")
	leasing.Share, leasing.Consume, leasing.Lease = inbox.One, inbox.OnAck, 7200
	row := table.Of(t, leasing, func(r inbox.Rules) string {
		idle, missing := WithoutEffect(r)
		return line(idle) + "|" + line(missing)
	})
	row("leases are granted", "|", nil)
	row("on-read", "--lease 2h|--consume on-ack", func(r *inbox.Rules) { r.Consume = inbox.OnRead })
	row("share all", "--lease 2h --max-attempts 5|--share one", func(r *inbox.Rules) { r.Share, r.MaxAttempts = inbox.All, 5 })
	row("defaults", "|", func(r *inbox.Rules) { r.Share, r.Lease = inbox.All, inbox.DefaultLease })
}

// Rules: SURE-1.2
func TestOnlyRulesThatReturnToTheirDefaultsAreReset(t *testing.T) {
	before := inbox.DefaultRules("q")
	before.Filter, before.Every, before.Select = ".a", 90, inbox.LatestPerKey
	row := table.Of(t, before, func(after inbox.Rules) string { return line(Reset(before, after)) })
	row("the same", "", nil)
	row("changed and added", "", func(r *inbox.Rules) { r.Filter, r.Limit = ".b", 1 })
	row("left out", "--select latest-per-key --every 90s --filter .a", func(r *inbox.Rules) { *r = inbox.DefaultRules("q") })
}

func TestEachSettingIsReadAsItWasStored(t *testing.T) {
	rulestest.Each(t, func(t *testing.T, want inbox.Rules) {
		if got, err := inbox.ParseRules(want.JSON()); err != nil || got != want {
			t.Errorf("%s gives %+v, %v", want.JSON(), got, err)
		}
	})
}

// Rules: PULL-10.13
func TestOnlyAnUnknownSettingCallsForAnUpgrade(t *testing.T) {
	for stored, want := range map[string]bool{`{"queue":"q","colour":"red"}`: true, `{"queue":7}`: false, `{"que`: false} {
		parsed, err := inbox.ParseRules(stored)
		if _, broken := inbox.RulesFor("q", parsed, err); (UpgradeAdvice(broken) != "") != want {
			t.Errorf("%s: the advice is %q", broken, UpgradeAdvice(broken))
		}
	}
}
