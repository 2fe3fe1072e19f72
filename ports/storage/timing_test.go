package storage_test

import (
	"context"
	"errors"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/tundish-go/tundish/adapters/memory"
	"github.com/tundish-go/tundish/ports/storage"
)

// callsOf returns a call of each method of value that takes a context. All other arguments are zero.
func callsOf[Port any](ctx context.Context, value Port) map[string]func() error {
	calls := map[string]func() error{}
	for method := range reflect.TypeFor[Port]().Methods() {
		if method.Type.NumIn() == 0 {
			continue
		}
		args := []reflect.Value{reflect.ValueOf(ctx)}
		for i := 1; i < method.Type.NumIn(); i++ {
			args = append(args, reflect.Zero(method.Type.In(i)))
		}
		calls[method.Name] = func() error {
			results := reflect.ValueOf(value).MethodByName(method.Name).Call(args)
			err, _ := results[len(results)-1].Interface().(error)
			return err
		}
	}
	return calls
}

func TestTimingExampleMissesNoTransaction(t *testing.T) {
	var reported []string
	store := timed{memory.New().Open(), func(method string, _ time.Duration) { reported = append(reported, method) }}
	if err := store.Close(); err != nil { // so that no call reaches its zero arguments
		t.Fatal(err)
	}

	for name, call := range callsOf[storage.Store](t.Context(), store) {
		reported = nil
		if err := call(); !errors.Is(err, storage.ErrClosed) || !slices.Equal(reported, []string{name}) {
			t.Errorf("%s returned %v, and was reported as %q", name, err, reported)
		}
	}
}
