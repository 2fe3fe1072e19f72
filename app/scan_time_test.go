package app_test

import (
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

// Rules: PULL-15.8
func TestAStalledStoreFailsNoItem(t *testing.T) {
	for _, changes := range []string{"", "share=one", "select=latest limit=2"} {
		for _, filter := range []string{"", ".payload[0] == 1", ".payload | any(. > 0)"} {
			inBubble(t, func(h *house, store *slowStore) {
				r := rules(changes)
				r.Filter, r.Template = filter, ".payload | add"
				h.subscribe("s", "w", r)
				h.publish("q", "[1,2]")
				h.publish("q", "[1,3]")
				store.Store = stallingStore{store.Store, new(sync.Once)}
				h.want(h.pull("s", "w"), s(2, 0, 0, 0, 0, 0, 0), "3", "4")
			})
		}
	}
}

// Rules: PULL-15.8
func TestASuspendedProcessFailsNoItem(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newHouseWith(t, poison{Expressions: newEngine(), calls: sync.OnceFunc(func() { elapse(3 * time.Second) })})
		r := rules("")
		r.Filter = ".payload | any(. > 0)"
		h.subscribe("s", "w", r)
		h.publish("q", "[1]")
		h.want(h.pull("s", "w"), s(1, 0, 0, 0, 0, 0, 0), "[q#1] [1]")
	})
}
