//go:build unix

package inboxcmd

import (
	"io"
	"os"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/host"
)

func pipe(t *testing.T) (r, w *os.File) {
	t.Helper()
	r, w, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = r.Close(); _ = w.Close() })
	return r, w
}

// Standard input is read until its object ends, its time is over, or it
// is too large; a host that keeps its end open does no harm.
// Rules: HOOK-1.3
func TestHookInputIsBoundedInTimeAndSize(t *testing.T) {
	r, w := pipe(t)
	if _, err := io.WriteString(w, `{"hook_event_name":"Stop"}`); err != nil {
		t.Fatal(err)
	}
	far := time.Now().Add(time.Hour)
	if got := host.Read(&boundedInput{file: r, until: far}); !reflect.DeepEqual(got, host.Input{Event: "Stop"}) {
		t.Errorf("of an open input came %+v", got)
	}
	if _, err := io.WriteString(w, `{"hook_event_name":"Stop",`); err != nil {
		t.Fatal(err)
	}
	soon := time.Now().Add(10 * time.Millisecond)
	if got := host.Read(&boundedInput{file: r, until: soon}); !reflect.DeepEqual(got, host.Input{Event: "Stop", Partial: true}) {
		t.Errorf("of half an object came %+v", got)
	}
	if got := host.Read(&boundedInput{file: r, until: time.Now()}); !reflect.DeepEqual(got, host.Input{}) {
		t.Errorf("of an input without anything came %+v", got)
	}
	const start, end = `{"hook_event_name":"Stop","x":"`, `"}`
	for size, long := range map[int]bool{1 << 20: false, 1<<20 + 1: true} {
		got := host.Read(strings.NewReader(start + strings.Repeat("x", size-len(start+end)) + end))
		if !reflect.DeepEqual(got, host.Input{Event: "Stop", Partial: long, TooLong: long}) {
			t.Errorf("%d bytes give %+v", size, got)
		}
	}
}
