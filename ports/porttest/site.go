package porttest

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"path/filepath"
	"reflect"
	"runtime"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/ports/storage"
)

// site is a place with an open store for a test.
type site struct {
	t     *testing.T
	place Place
	store storage.Store
}

// newSite returns a new one.
func newSite(t *testing.T, f Factory) *site {
	t.Helper()
	s := &site{t: t, place: f(t)}
	s.store = s.place.Open(t)
	t.Cleanup(func() { s.close(s.store) })
	return s
}

// another opens another store until the end of the test.
func (s *site) another() storage.Store {
	s.t.Helper()
	store := s.place.Open(s.t)
	s.t.Cleanup(func() { s.close(store) })
	return store
}

// reopen replaces the site's store by a new one.
func (s *site) reopen() {
	s.t.Helper()
	s.close(s.store)
	s.store = s.place.Open(s.t)
}

func (s *site) close(store storage.Store) {
	s.t.Helper()
	if err := store.Close(); err != nil {
		s.t.Errorf("Close: %v", err)
	}
}

// view runs fn on a snapshot. An error of a reader ends the test.
func (s *site) view(fn func(storage.Reader)) {
	s.t.Helper()
	s.viewOn(s.store, fn)
}

func (s *site) viewOn(store storage.Store, fn func(storage.Reader)) {
	s.t.Helper()
	defer s.failed()
	if err := store.View(s.t.Context(), func(r storage.Reader) error { fn(r); return nil }); err != nil {
		s.t.Fatalf("View: %v", err)
	}
}

// update runs fn and commits. An error ends the test.
func (s *site) update(fn func(storage.Writer)) {
	s.t.Helper()
	s.updateOn(s.store, fn)
}

func (s *site) updateOn(store storage.Store, fn func(storage.Writer)) {
	s.t.Helper()
	defer s.failed()
	if err := store.Update(s.t.Context(), func(w storage.Writer) error { fn(w); return nil }); err != nil {
		s.t.Fatalf("Update: %v", err)
	}
}

var errTry = errors.New("only a try")

// try runs fn in an Update that does not commit.
func (s *site) try(fn func(storage.Writer)) {
	s.t.Helper()
	defer s.failed()
	if err := s.store.Update(s.t.Context(), func(w storage.Writer) error { fn(w); return errTry }); !errors.Is(err, errTry) {
		s.t.Fatalf("Update: %v, want the error of fn", err)
	}
}

// refuses checks that an Update with only fn fails.
func (s *site) refuses(what string, fn func(storage.Writer) error) {
	s.t.Helper()
	err := s.store.Update(s.t.Context(), fn)
	var e *domain.Error
	if !errors.As(err, &e) {
		s.t.Errorf("%s: error %v, want a *domain.Error", what, err)
	}
}

// failure is the value with which one, found and done panic. It passes through the
// store.
type failure struct {
	where string
	err   error
}

func fail(err error) {
	_, file, line, _ := runtime.Caller(2)
	panic(failure{fmt.Sprintf("%s:%d", filepath.Base(file), line), err})
}

func (s *site) failed() {
	s.t.Helper()
	switch f := recover().(type) {
	case nil:
	case failure:
		s.t.Fatalf("%s: %v", f.where, f.err)
	default:
		panic(f)
	}
}

// trying returns the error of a change instead of ending the test.
func trying(w storage.Writer, change func(storage.Writer)) (err error) {
	defer func() {
		switch f := recover().(type) {
		case nil:
		case failure:
			err = fmt.Errorf("%s: %w", f.where, f.err)
		default:
			panic(f)
		}
	}()
	change(w)
	return nil
}

// one returns a result, and ends the test after an error.
func one[T any](answer T, err error) T {
	if err != nil {
		fail(err)
	}
	return answer
}

// found returns a result, or nil if nothing was found. It ends the test after an error.
func found[T any](answer T, ok bool, err error) *T {
	if err != nil {
		fail(err)
	}
	if !ok {
		return nil
	}
	return &answer
}

// done ends the test after an error.
func done(err error) {
	if err != nil {
		fail(err)
	}
}

// same compares a result with the wanted one. Nil equals an empty slice.
func same[T any](t *testing.T, what string, got, want T) {
	t.Helper()
	if reflect.DeepEqual(got, want) {
		return // cmp would be slow for the usual case
	}
	if diff := cmp.Diff(want, got, cmpopts.EquateEmpty(), summarizeLongBytes()); diff != "" {
		t.Errorf("%s (-want +got):\n%s", what, diff)
	}
}

// summarizeLongBytes compares long data by its hash. The diff of a mebibyte would take minutes, and fill 100,000 lines.
func summarizeLongBytes() cmp.Option {
	const longest = 1024
	return cmp.FilterValues(func(a, b []byte) bool { return max(len(a), len(b)) > longest },
		cmp.Transformer("Summary", func(data []byte) string {
			return fmt.Sprintf("%d bytes, beginning with %.16q, SHA-256 %x", len(data), data, sha256.Sum256(data))
		}))
}

// cause is the cause of a cancelled context, which errors must wrap.
type cause string

func (c cause) Error() string { return string(c) }

// checkEnded checks the error for a context that has ended because of why.
func checkEnded(t *testing.T, err, why error) {
	t.Helper()
	if !errors.Is(err, why) {
		t.Errorf("error %v, want one that wraps %q", err, why)
	}
	if code := domain.CodeOf(err); code != domain.Deadline {
		t.Errorf("error %v has code %d, want Deadline", err, code)
	}
}

// over returns a context that has ended because of why.
func over(t *testing.T, why error) context.Context {
	ctx, cancel := context.WithCancelCause(t.Context())
	cancel(why)
	return ctx
}
