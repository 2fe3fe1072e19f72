// Package faults lets a test fail each call of a store in turn, to see that no error gets lost. The test
// wraps its store so that each call asks a [Fault], and repeats its use case with [Each]. In the same way,
// [EachRace] lets another process act before each transaction.
package faults

import (
	"errors"
	"path"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"
)

// ErrInjected is the error of the call that fails. It has no code, so nobody takes it for a passing outage.
var ErrInjected = errors.New("injected fault")

// Fault fails one call. It is safe for concurrent use, and its zero value fails none.
type Fault struct {
	keepsResults bool // the call returns its results together with the error, as after reading some rows
	hadResults   bool // the failed call was one with results

	mu      sync.Mutex
	left    int      // the calls up to and including the one that fails
	callers []string // the functions that led to that call, innermost first; nil until then
}

// Each calls run with a fault at the first call, then at the second, and so on. A call with results fails
// twice: without them, and with them. In the last run, no call has failed. It stops early if the test has failed.
func Each(t *testing.T, run func(*Fault)) {
	t.Helper()
	for n := 1; !t.Failed(); n++ {
		fault := &Fault{left: n}
		run(fault)
		if fault.hadResults {
			run(&Fault{left: n, keepsResults: true})
		}

		if !fault.HasStruck() {
			if n == 1 {
				t.Error("the store was not called")
			}
			return
		}
	}
}

// Next counts a call, and returns [ErrInjected] if it is the one that fails.
func (f *Fault) Next() error {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.left--; f.left != 0 {
		return nil
	}

	const maxDepth, ownFrames = 64, 2
	counters := make([]uintptr, maxDepth)
	frames := runtime.CallersFrames(counters[:runtime.Callers(ownFrames, counters)])
	for frame, more := frames.Next(); more; frame, more = frames.Next() {
		f.callers = append(f.callers, path.Base(frame.Function))
	}
	return ErrInjected
}

// Call counts a call, and makes it unless it fails.
func (f *Fault) Call(call func() error) error {
	if err := f.Next(); err != nil {
		return err
	}
	return call()
}

// Rows is [Fault.Call] for a call that yields rows. Those are its results: it fails before them, and also after them.
func (f *Fault) Rows(call func() error) error {
	if f.Next() == nil {
		return call()
	}

	if f.hadResults = true; f.keepsResults {
		_ = call() // the injected error takes the place of any other
	}
	return ErrInjected
}

// HasStruck reports whether a call has failed.
func (f *Fault) HasStruck() bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.callers != nil
}

// IsWithin reports whether one of the functions or methods has made the failed call, directly or not.
func (f *Fault) IsWithin(functions ...string) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	return slices.ContainsFunc(f.callers, func(caller string) bool {
		return slices.ContainsFunc(functions, func(name string) bool { return strings.Contains(caller+".", "."+name+".") })
	})
}

// String lists the functions that led to the failed call, one on each line.
func (f *Fault) String() string {
	f.mu.Lock()
	defer f.mu.Unlock()
	return "\n\t" + strings.Join(f.callers, "\n\t")
}

// Value takes the results of a call. The returned function passes them on, unless the call is the one that fails.
func Value[T any](value T, err error) func(*Fault) (T, error) {
	return func(f *Fault) (T, error) {
		value, _, err := Pair(value, false, err)(f)
		return value, err
	}
}

// Pair is [Value] for a call with two results and an error.
func Pair[A, B any](a A, b B, err error) func(*Fault) (A, B, error) {
	return func(f *Fault) (zeroA A, zeroB B, _ error) {
		if f.Next() == nil {
			return a, b, err
		}

		if f.hadResults = true; f.keepsResults {
			return a, b, ErrInjected
		}
		return zeroA, zeroB, ErrInjected
	}
}

// Transaction returns fn with a commit that can fail: the store then rolls back.
func Transaction[Tx any](f *Fault, fn func(Tx) error) func(Tx) error {
	return func(tx Tx) error {
		if err := fn(tx); err != nil {
			return err
		}
		return f.Next()
	}
}
