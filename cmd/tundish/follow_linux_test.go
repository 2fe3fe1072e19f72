package main_test

import (
	"bufio"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"
)

// A terminal that nobody reads, as behind a hung ssh, keeps no lock, and gets each item once.
// Rules: PULL-12.7, WAIT-3.4
func TestStalledTerminalHoldsNoLock(t *testing.T) {
	f := front{T: t, b: builds[0], dir: t.TempDir()}
	f.run("subscribe", "s", "--as", "a", "--queue", "q")
	run(t, f.b, f.dir, strings.Repeat(`"`+strings.Repeat("x", 1000)+"\"\n", 200), "publish", "q", "--lines")
	screen, terminal := pseudoTerminal(t)
	follow := command(t, f.b, f.dir, "follow", "s", "--as", "a", "--max-bytes", "300000")
	follow.Stdout = terminal
	if err := errors.Join(follow.Start(), screen.SetReadDeadline(time.Now().Add(time.Minute))); err != nil {
		t.Fatal(err)
	}
	defer func() { _, _ = follow.Process.Kill(), follow.Wait() }()
	lines := bufio.NewScanner(screen)
	lines.Scan() // the pull has the lock now
	f.run("publish", "other", "1")
	for id := 1; id <= 200; id++ {
		if !lines.Scan() || !strings.HasPrefix(lines.Text(), fmt.Sprintf("[q#%d] ", id)) {
			t.Fatalf("in place of item %d comes %.40q (%v)", id, lines.Text(), lines.Err())
		}
	}
	f.until("cursor=200\t", "status")
}
