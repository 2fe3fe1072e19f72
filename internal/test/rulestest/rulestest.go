// Package rulestest varies each field of inbox.Rules, so that a test notices a setting that some list lacks.
package rulestest

import (
	"reflect"
	"testing"

	"github.com/tundish-go/tundish/domain/inbox"
)

// Each runs a subtest for each field of inbox.Rules, with valid rules in which that field does not have its default.
func Each(t *testing.T, test func(*testing.T, inbox.Rules)) {
	t.Helper()
	others := map[reflect.Type]reflect.Value{}
	for _, value := range []any{"true", int64(7), true, inbox.LatestPerKey, inbox.OnAck, inbox.One, inbox.StartNew} {
		others[reflect.TypeOf(value)] = reflect.ValueOf(value)
	}

	for _, field := range reflect.VisibleFields(reflect.TypeFor[inbox.Rules]()) {
		t.Run(field.Name, func(t *testing.T) {
			other, ok := others[field.Type]
			if !ok {
				t.Fatalf("add a value of the type %s to rulestest.Each", field.Type)
			}

			rules := inbox.DefaultRules("q")
			reflect.ValueOf(&rules).Elem().FieldByIndex(field.Index).Set(other)
			if rules.Check() != nil { // the setting may need leases
				rules.Share, rules.Consume = inbox.One, inbox.OnAck
			}
			test(t, rules)
		})
	}
}
