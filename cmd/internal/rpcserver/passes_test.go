package rpcserver

import (
	"bufio"
	"fmt"
	"math"
	"os"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/adapters/memory"
	"github.com/tundish-go/tundish/cmd/internal/netprogram"
	"github.com/tundish-go/tundish/cmd/internal/session"
	"github.com/tundish-go/tundish/cmd/internal/test/servicetest"
	"github.com/tundish-go/tundish/ports"
)

// serve starts a server on the reference store. It returns a function that makes a call, which must succeed.
func serve(t *testing.T) (call func(method, params string)) {
	t.Helper()
	input, requests := pipe(t)
	responses, output := pipe(t)
	deps := netprogram.ServerDeps{
		Service: servicetest.Open(t, memory.New().Open(), ports.SystemClock()),
		Caller:  func(string) session.Caller { return session.Caller{} },
		Input:   input, Output: output, Note: t.Logf,
	}

	ended := make(chan error)
	go func() { ended <- Serve(t.Context(), deps) }()
	t.Cleanup(func() {
		requests.Close()
		<-ended
	})

	lines := bufio.NewReader(responses)
	return func(method, params string) {
		t.Helper()
		fmt.Fprintf(requests, `{"jsonrpc":"2.0","id":1,"method":%q,"params":%s}`+"\n", method, params)
		if line, err := lines.ReadString('\n'); err != nil || !strings.Contains(line, `"result"`) {
			t.Fatalf("%s gave %q, %v", method, line, err)
		}
	}
}

func pipe(t *testing.T) (r, w *os.File) {
	t.Helper()
	r, w, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		r.Close()
		w.Close()
	})
	return r, w
}

// startsParser reports whether a function sets up a pass over JSON text.
func startsParser(function string) bool {
	endings := []string{"jsontext.NewDecoder", "jsontext.NewEncoder", "json.NewDecoder", "json.Unmarshal", "jsonrpc.DecodeMessage"}
	return slices.ContainsFunc(endings, func(ending string) bool { return strings.HasSuffix(function, ending) })
}

// allocatorOf returns the innermost function of a stack that is not the runtime's.
func allocatorOf(stack []uintptr) string {
	frames := runtime.CallersFrames(stack)
	for {
		frame, hasMore := frames.Next()
		if !hasMore || !strings.HasPrefix(frame.Function, "runtime.") {
			return frame.Function
		}
	}
}

// parsersSoFar counts the JSON parsers in the memory profile. Each parser allocates its state, so the profile shows them
// all without any help from the code under test.
func parsersSoFar() (parsers int64) {
	runtime.GC() // the profile lags by up to two collections
	runtime.GC()
	var records []runtime.MemProfileRecord
	size, isWhole := runtime.MemProfile(nil, true)
	for !isWhole {
		records = make([]runtime.MemProfileRecord, 2*size)
		size, isWhole = runtime.MemProfile(records, true)
	}

	for _, record := range records[:size] {
		if startsParser(allocatorOf(record.Stack())) {
			parsers += record.AllocObjects
		}
	}
	return parsers
}

// parsersStartedBy returns how many JSON parsers do starts. It takes the least of three runs, because a first run also
// sets things up.
func parsersStartedBy(do func()) int64 {
	defer func(rate int) { runtime.MemProfileRate = rate }(runtime.MemProfileRate)

	least := int64(math.MaxInt64)
	for range 3 {
		before := parsersSoFar()
		runtime.MemProfileRate = 1 // record every allocation
		do()
		runtime.MemProfileRate = 0
		least = min(least, parsersSoFar()-before)
	}
	return least
}

// Each level of a request that encloses the payload takes one pass to split, and the canonical form takes the last.
// Rules: RPC-9.2
func TestPublishParsesItsPayloadOnceForEachLevelOfTheRequest(t *testing.T) {
	payload := "[" + strings.Repeat(`{"url":"https://example.com/a","count":12},`, 250) + "0]"
	call := serve(t)

	for _, test := range []struct {
		method, params string
		passes         int64
	}{
		{"publish", `{"queue":"q","key":"k","payload":` + payload + `}`, 3},
		{"publish_many", `{"queue":"q","items":[{"key":"k","payload":` + payload + `}]}`, 5},
	} {
		if passes := parsersStartedBy(func() { call(test.method, test.params) }); passes != test.passes {
			t.Errorf("%s made %d passes, want %d", test.method, passes, test.passes)
		}
	}
}
