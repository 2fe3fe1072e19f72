package private_test

import (
	"testing"

	"github.com/tundish-go/tundish/internal/private"
)

type store struct{ private.Offer[private.Store] }

type incomparableWrapper struct {
	*store
	tenants []string
}

func TestOnlyATypeThatEmbedsAStoreWrapsIt(t *testing.T) {
	ours := &store{}
	ours.Offer = private.New(private.Store{Self: ours})
	for name, c := range map[string]struct {
		value any
		want  bool
	}{
		"the store":              {ours, false},
		"somebody else's store":  {new(int), false},
		"a wrapper":              {incomparableWrapper{ours, []string{"a"}}, true},
		"a pointer to a wrapper": {&incomparableWrapper{store: ours}, true},
	} {
		if got := private.Wraps(c.value); got != c.want {
			t.Errorf("%s: got %t", name, got)
		}
	}
}
