package app_test

import (
	"strings"
	"testing"

	"github.com/tundish-go/tundish/app"
)

func TestPullReadsASharedSubscriptionAsItsFirstSubscriber(t *testing.T) {
	for _, names := range [][]string{{"w", "a"}, {"w", "z"}, {"unbound", "w", "a"}} {
		h := newHouse(t)
		for _, who := range []string{"a", "w", "z"} {
			h.subscribe("s", who, rules(""))
		}
		h.publish("q", "1")
		var out strings.Builder
		_, err := h.Pull(t.Context(), app.Pull{Due: true, Subscriber: names[0], Also: names[1:]}, &out)
		h.must(err)
		h.want(out.String(), s(1, 0, 0, 0, 0, 0, 0), "[q#1] 1")
	}
}
