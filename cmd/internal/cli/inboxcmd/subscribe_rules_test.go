package inboxcmd

import (
	"testing"

	"github.com/spf13/pflag"

	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/domain/ruleflags"
	"github.com/tundish-go/tundish/internal/test/rulestest"
)

func TestEachSettingIsPrintedAsAFlagThatSetsIt(t *testing.T) {
	rulestest.Each(t, func(t *testing.T, want inbox.Rules) {
		var f subscribeFlags
		flags := pflag.NewFlagSet("subscribe", pflag.ContinueOnError)
		f.define(flags)
		words := append(ruleflags.Words(ruleflags.Of(want)), "--queue", want.Queue)
		if err := flags.Parse(words); err != nil || flags.NArg() > 0 {
			t.Fatalf("%q leaves %q: %v", words, flags.Args(), err)
		}
		if got, err := f.parseRules(flags); err != nil || got.Apply(inbox.DefaultRules(want.Queue)) != want {
			t.Errorf("%q gives %+v, %v; want %+v", words, got, err, want)
		}
	})
}
