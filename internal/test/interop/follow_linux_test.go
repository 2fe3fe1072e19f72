package interop_test

import (
	"bufio"
	"encoding/json"
	"fmt"
	"os"
	"strings"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"
)

// A reader that is slower than any bound on writing gets every item once,
// on whole lines, whether a batch fits into the pipe or not; nobody waits for it.
// Rules: WAIT-3.4
func TestSlowReaderOfFollowGetsEachItemOnce(t *testing.T) {
	for name, c := range map[string]struct{ pipeSize, maxBytes int }{
		"a batch fits":                     {pipeSize: 16 << 10, maxBytes: 9000},
		"a batch does not fit":             {pipeSize: 8 << 10, maxBytes: 9000},
		"a new item joins a printed batch": {pipeSize: 8 << 10, maxBytes: 90000},
	} {
		t.Run(name, func(t *testing.T) {
			onEach(t, func(t *testing.T, b binary) { slowReader(t, newSite(t), b, c.pipeSize, c.maxBytes) })
		})
	}
}

// Each item overflows the pipe, and the next one arrives while it is being read.
// Rules: WAIT-3.5
func TestFollowMarksPrintedItemsAlthoughNewOnesKeepArriving(t *testing.T) {
	onEach(t, func(t *testing.T, b binary) {
		s := newSite(t)
		subscriptions := []string{"s", "t"}
		for _, name := range subscriptions {
			s.ok(b, "subscribe", name, "--as", "a", "--queue", "q", "--template", ".id", "--filter", fmt.Sprintf(".key != %q", name))
		}
		payload := `"` + strings.Repeat("x", 100_000) + `"`
		s.ok(b, "publish", "q", payload)

		follow := s.command(b, "follow", "--due", "--as", "a", "--jq", ".payload")
		out, err := follow.StdoutPipe()
		if err != nil {
			t.Fatal(err)
		}
		if err := follow.Start(); err != nil {
			t.Fatal(err)
		}
		defer func() { _, _ = follow.Process.Kill(), follow.Wait() }()

		reader := bufio.NewReader(out)
		for itemsRead := range 3 {
			if _, err := reader.Peek(1); err != nil { // the next batch has begun
				t.Fatal(err)
			}
			status := s.ok(b, "status")
			if strings.Count(status, fmt.Sprintf("cursor=%d\t", itemsRead)) != len(subscriptions) {
				t.Fatalf("after the reader has taken %d items, the status is:\n%s", itemsRead, status)
			}

			s.ok(b, "publish", "q", payload)
			for range subscriptions {
				if _, err := reader.ReadString('\n'); err != nil {
					t.Fatal(err)
				}
			}
		}
	})
}

func slowReader(t *testing.T, s *site, b binary, size, maxBytes int) {
	const items = 25
	s.ok(b, "subscribe", "s", "--as", "a", "--queue", "q")
	payload := `"` + strings.Repeat("x", 1400) + `"`
	lines := s.command(b, "publish", "q", "--lines")
	lines.Stdin = strings.NewReader(strings.Repeat(payload+"\n", items-1))
	s.expect(lines)

	out, in, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	defer out.Close()
	if _, err := unix.FcntlInt(in.Fd(), unix.F_SETPIPE_SZ, size); err != nil {
		t.Fatal(err)
	}
	follow := s.command(b, "follow", "s", "--as", "a", "--json", "--max-bytes", fmt.Sprint(maxBytes))
	follow.Stdout = in
	var told strings.Builder
	follow.Stderr = &told
	if err := follow.Start(); err != nil {
		t.Fatal(err)
	}
	_ = in.Close()
	ended := make(chan error, 1)
	go func() { ended <- follow.Wait() }()
	select {
	case err := <-ended:
		t.Fatalf("follow ended while its reader was slow: %v, %s", err, told.String())
	case <-time.After(time.Second): // twice as long as a pull may write
	}
	s.ok(b, "publish", "q", payload, "--key", "last")

	seen := map[int]int{}
	for reader := bufio.NewReader(out); len(seen) < items; {
		line, err := reader.ReadString('\n')
		var printed struct{ Item int }
		if err != nil || json.Unmarshal([]byte(line), &printed) != nil {
			t.Fatalf("%v: the line is %.200q", err, line)
		}
		if printed.Item != 0 {
			seen[printed.Item]++
		}
	}
	for item, times := range seen {
		if times != 1 {
			t.Errorf("the item %d came %d times", item, times)
		}
	}
	if err := follow.Process.Signal(syscall.SIGTERM); err != nil {
		t.Fatal(err)
	}
	if err := <-ended; follow.ProcessState.ExitCode() != 143 {
		t.Errorf("follow ended with %v: %s", err, told.String())
	}
	if rest := s.ok(b, "pull", "s", "--as", "a"); rest != "" {
		t.Errorf("a pull finds what was printed: %.200s", rest)
	}
}
