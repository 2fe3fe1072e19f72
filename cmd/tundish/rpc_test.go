//go:build unix

package main_test

import (
	"fmt"
	"io"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/internal/test/short"
)

// A killed child loses no item that it did not write: all come, and under on-ack also those
// that it had written.
// Rules: RPC-2.1
func TestKilledRPCServerLosesNoUnwrittenItem(t *testing.T) {
	short.Skip(t)
	const items = 12
	eachDriver(t, func(t *testing.T, b build) {
		for _, consume := range []string{"on-read", "on-ack"} {
			dir := t.TempDir()
			run(t, b, dir, "", "subscribe", "s", "--as", "w", "--queue", "q", "--consume", consume)
			var lines strings.Builder
			for i := range items {
				fmt.Fprintf(&lines, "%d\n", i)
			}
			run(t, b, dir, lines.String(), "publish", "q", "--lines")
			row, seen := regexp.MustCompile(`"item":(\d+)`), map[string]bool{}
			for round := 0; len(seen) < items; round++ {
				if round > 20*items {
					t.Fatalf("%s: only %d items have come", consume, len(seen))
				}
				s := startProgram(t, b, dir, "rpc", "--as", "w")
				s.ask(t, "pull", `{"subscription":"s"}`)
				if round%3 > 0 {
					if found := row.FindStringSubmatch(s.answer(t)); found != nil {
						seen[found[1]] = true
						if consume == "on-ack" { // or the same item comes again and again
							s.ask(t, "ack", `{"ids":[`+found[1]+`]}`)
							s.answer(t)
						}
					}
					if round%3 == 2 {
						// A pull commits after its answer, so the kill may come first in every round, and the same item
						// would then come each time. The next answer shows that the commit is over.
						s.ask(t, "version", `{}`)
						s.answer(t)
					}
					s.ask(t, "pull", `{"subscription":"s"}`)
				}
				if err := s.cmd.Process.Kill(); err != nil {
					t.Fatal(err)
				}
				rest, err := io.ReadAll(s.from) // what was written before the kill
				if err != nil {
					t.Fatal(err)
				}
				_ = s.cmd.Wait()
				for _, found := range row.FindAllSubmatch(rest, -1) {
					seen[string(found[1])] = true
				}
			}
		}
	})
}

// A client may reuse an id as soon as it has the response, while the server still cleans up after that call.
// Rules: RPC-4.1
func TestRPCCallWithAReusedIDCanBeCancelled(t *testing.T) {
	const pullAndCancel = `{"jsonrpc":"2.0","id":1,"method":"pull","params":{"subscription":"s","wait":60}}
{"jsonrpc":"2.0","method":"notifications/cancelled","params":{"requestId":1}}`

	dir := t.TempDir()
	run(t, builds[0], dir, "", "subscribe", "s", "--as", "w", "--queue", "q")
	s := startProgram(t, builds[0], dir, "rpc", "--as", "w")

	for range 1000 {
		if _, err := fmt.Fprintln(s.to, pullAndCancel); err != nil {
			t.Fatal(err)
		}
		if got := s.answer(t); !strings.Contains(got, `"error"`) {
			t.Fatalf("the pull was not cancelled: %s", got)
		}
	}
}

// A pull that waits gets what another call publishes after it, and one that is cancelled
// takes nothing.
// Rules: RPC-4.1
func TestWaitingRPCPullGetsALaterPublish(t *testing.T) {
	eachDriver(t, func(t *testing.T, b build) {
		dir := t.TempDir()
		run(t, b, dir, "", "subscribe", "s", "--as", "w", "--queue", "q")
		s := startProgram(t, b, dir, "rpc", "--as", "w")
		want := func(words string) {
			t.Helper()
			if got := s.answer(t); !strings.Contains(got, words) {
				t.Errorf("%s; want %s", got, words)
			}
		}
		s.ask(t, "pull", `{"subscription":"s","wait":600}`)
		if _, err := fmt.Fprintln(s.to, `{"jsonrpc":"2.0","method":"notifications/cancelled","params":{"requestId":1}}`); err != nil {
			t.Fatal(err)
		}
		want(`"code":"cancelled"`)
		s.ask(t, "pull", `{"subscription":"s","wait":600}`)
		for i := range 3 { // the third is published behind the answer of the pull, or before it
			s.ask(t, "version", `{}`)
			want(`"id":` + strconv.Itoa(i+3))
		}
		run(t, b, dir, "", "publish", "q", `{"n":1}`)
		want(`"id":2,"result":[{"subscription":"s"`)
		s.ask(t, "pull", `{"subscription":"s","wait":600}`)
		if err := s.to.Close(); err != nil { // which ends what waits
			t.Fatal(err)
		}
		want(`"result":[]`)
		if err := s.cmd.Wait(); err != nil || s.said.Len() > 0 {
			t.Errorf("%v, %s", err, &s.said)
		}
	})
}

// publishNested is a call with an array in an array, and so on.
func publishNested(levels int) string {
	return `{"jsonrpc":"2.0","method":"publish","params":{"queue":"deep","payload":` +
		strings.Repeat("[", levels) + strings.Repeat("]", levels) + `},"id":1}`
}

// What is no message is answered, and the next line counts. The largest payload comes back.
// Rules: RPC-1.3
func TestRPCServerAnswersBadLinesAndGoesOn(t *testing.T) {
	short.Skip(t)
	eachDriver(t, func(t *testing.T, b build) {
		dir := t.TempDir()
		run(t, b, dir, "", "subscribe", "s", "--as", "w", "--queue", "q")
		s := startProgram(t, b, dir, "rpc", "--as", "w")
		for _, test := range []struct{ line, want string }{
			{"\x00\xff", `"code":-32700`},
			{`[]`, `"code":-32700`},
			{`{"jsonrpc":"1.0","id":1,"method":"version"}`, `"code":-32700`},
			{`"` + strings.Repeat("x", 18<<20) + `"`, "a message holds at most 17825792 bytes"},
			{`{"jsonrpc":"2.0","id":{},"method":"version"}`, `"id":null`},
			{`{"jsonrpc":"2.0","id":1,"method":"purge"}`, `"code":-32601`},
			{`{"jsonrpc":"2.0","id":1,"method":"publish","params":[1]}`, `"code":-32602`},
			{`{"jsonrpc":"2.0","id":1,"method":"publish","params":{"queue":"q","paylaod":1}}`, `there is no argument \"paylaod\"`},
			{`{"jsonrpc":"2.0","id":1,"method":"pull","params":{"subscription":"s","limit":101}}`, "limit 101 is out of range"},
			{`{"jsonrpc":"2.0","id":1,"method":"pull","params":{"subscription":"s","wait":-1}}`, "wait -1 is out of range"},
			{`{"jsonrpc":"2.0","id":1,"method":"ack","params":{"ids":[0]}}`, "0 is not an item's id"},
			{publishNested(1000), `"result":{"id":1,"duplicate":false}`},
			{publishNested(1001), "the payload is not valid JSON: at byte 1001: arrays and objects are nested deeper than 1000"},
			{publishNested(20_000), "the payload is not valid JSON: at byte 1001: arrays and objects are nested deeper than 1000"},
			{strings.TrimSpace(strings.Replace(publishOf(1, 16<<20), `"tools/call","params":{"name":"publish","arguments":{"queue":"q"`, `"publish","params":{"queue":"q"`, 1)), "json"},
		} {
			if test.want == "json" {
				test.line, test.want = strings.TrimSuffix(test.line, "}"), `"result":{"id":2,"duplicate":false}`
			}
			if _, err := io.WriteString(s.to, test.line+"\n"); err != nil {
				t.Fatal(err)
			}
			if got := s.answer(t); !strings.Contains(got, test.want) {
				t.Errorf("%.200s: %.300s; want %s", test.line, got, test.want)
			}
		}
		s.ask(t, "pull", `{"subscription":"s"}`)
		for range 20 { // a busy machine may need more time than the write lock is held
			if got := s.answer(t); !strings.Contains(got, `"code":"unfinished"`) {
				if !strings.Contains(got, `"payload":"`+strings.Repeat("x", 16<<20-2)+`"`) {
					t.Errorf("%d bytes: %.300s", len(got), got)
				}
				break
			}
			s.ask(t, "pull", `{"subscription":"s"}`)
		}
		if err := s.to.Close(); err != nil {
			t.Fatal(err)
		}
		if err := s.cmd.Wait(); err != nil {
			t.Errorf("%v, %s", err, &s.said)
		}
	})
}
