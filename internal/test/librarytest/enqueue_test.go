package librarytest

import (
	"testing"

	"github.com/tundish-go/tundish"
	"github.com/tundish-go/tundish/app"
)

// Rules: LIB-18.4, LIB-18.6
func TestEnqueuedMessagesAreItemsAfterClose(t *testing.T) {
	onBoth(t, func(t *testing.T, database string) {
		box := must(tundish.Open(t.Context(), tundish.Options{Database: database, NoConfig: true}))
		want := []string{"1", "2", "3"}
		for _, payload := range want {
			check(box.Enqueue(t.Context(), message("q", payload)))
		}
		check(box.Close())
		equal(t, "items", payloads(t, open(t, database), app.List{Queue: "q"}), want)
	})
}
