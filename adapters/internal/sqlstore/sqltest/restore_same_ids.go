package sqltest

import (
	"bytes"
	"context"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/adapters/internal/sqlstore"
	"github.com/tundish-go/tundish/adapters/jq"
	"github.com/tundish-go/tundish/adapters/payload"
	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// early is a store that does something before its first change.
type early struct {
	*sqlstore.Store
	first func()
}

func (e *early) Update(ctx context.Context, fn func(storage.Writer) error) error {
	if do := e.first; do != nil {
		e.first = nil
		do()
	}
	return e.Store.Update(ctx, fn)
}

// testRestoreSameIDs restores databases in which other items have the same ids. What was
// found out about an item before does not count for the other one.
// Rules: CARE-3.8
func testRestoreSameIDs(t *testing.T, opener Opener) {
	p := NewPlace(t, opener)
	inboxOn := func(store storage.Store) *app.Internal {
		in, err := app.NewInternal(app.Options{Store: store, Expressions: jq.New(), Payloads: payload.New()})
		must(t, err)
		return in
	}

	for _, name := range []string{"no", "one", "two"} {
		source := p.another(name+"-source").store(t, sqlstore.Options{})
		in := inboxOn(source)
		rules := inbox.DefaultRules("q")
		rules.Filter = `.payload != "no"`
		_, err := in.Subscribe(t.Context(), app.Subscribe{Name: "s", Subscriber: "w", Rules: &rules})
		must(t, err)
		_, err = in.Publish(t.Context(), app.Message{Queue: "q", Payload: []byte(`"` + name + `"`)})
		must(t, err)
		_, err = source.Backup(t.Context(), p.beside(name), false)
		must(t, err)
		must(t, source.Close())
	}

	store := &early{Store: p.store(t, sqlstore.Options{})}
	restore := func(name string) {
		_, err := store.Restore(t.Context(), p.beside(name), held())
		must(t, err)
	}
	restore("no")

	in := inboxOn(store)
	out, err := in.Watch(app.Pull{Subscription: "s", Subscriber: "w"})
	must(t, err)
	for i, name := range []string{"no", "one"} {
		restore(name)
		if sight, err := out.Look(t.Context()); err != nil || sight.Items != int64(i) {
			t.Errorf("of %s a lookout sees %d items, %v", name, sight.Items, err)
		}
	}

	store.first = func() { restore("two") }
	var printed bytes.Buffer
	if _, err := in.Pull(t.Context(), app.Pull{Subscription: "s", Subscriber: "w"}, &printed); err != nil || !strings.Contains(printed.String(), `"two"`) {
		t.Errorf("a pull that began before the restore prints %q, %v", &printed, err)
	}
	must(t, store.Close())
}
