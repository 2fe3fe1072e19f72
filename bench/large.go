package main

import (
	"bufio"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"
)

// A large inbox is what the web page must show quickly (WEB-6). A tenth of the
// subscriptions share their items out, and some of those have leases and dead letters.
const (
	largeItems         = 1_000_000
	largeQueues        = 1000
	largeSubscriptions = 10_000
	largeAgents        = 2000
	largePrompts       = 100_000
	mailEvery          = 200 // one of so many items is a message
)

// makeLarge makes the inbox with tundish import, and the outbox with the embedded program.
// Half of the items are in the queue q0.
func makeLarge(dir string, p program, embedded, db string) error {
	path := filepath.Join(dir, "large.ndjson")
	file, err := os.Create(path)
	if err != nil {
		return err
	}
	defer os.Remove(path)

	w := bufio.NewWriterSize(file, 1<<20) // which keeps its first error for Flush
	lines := 0
	line := func(format string, args ...any) {
		fmt.Fprintf(w, format+"\n", args...)
		lines++
	}

	now := time.Now().Unix()
	line(`{"type":"header","format":"tundish-export","version":1,"last_item":%d,"last_pull":1,"last_scheduled":0}`, largeItems)
	for i := range largeSubscriptions {
		largeSubscription(line, i)
	}
	for id := 1; id <= largeItems; id++ {
		write := largeItem
		if id%mailEvery == 1 {
			write = largeMessage
		}
		write(line, id, now-int64(largeItems-id)/2) // of six days
	}
	line(`{"type":"end","lines":%d}`, lines)
	if err := errors.Join(w.Flush(), file.Close()); err != nil {
		return err
	}

	if _, err := run(command{args: []string{p.path, "--db", db, "import", path}, output: path + ".out"}); err != nil {
		text, _ := os.ReadFile(path + ".out")
		return fmt.Errorf("%w\n%s", err, text)
	}

	for i := range 20 {
		who := []string{"ann", "a7"}
		if _, err := run(command{args: []string{p.path, "--db", db, "send", who[i%2], "May I merge?", "--as", who[1-i%2]}}); err != nil {
			return err
		}
	}
	_, err = run(command{args: []string{embedded, "app", "fill", db, fmt.Sprint(largePrompts)}})
	return err
}

// largeSubscription writes a subscription of one agent. Most have read nearly everything.
func largeSubscription(line func(string, ...any), i int) {
	share, behind := "all", []int{0, 100, 3000, 200_000}[i*7%101%4]
	if i%10 == 9 {
		share = "one"
	}
	line(`{"type":"subscription","name":"s%d","rules":{"queue":"q%d","select":"since_last_read","consume":"on_ack","share":%q,"lease":600,"max_attempts":3,"start":"all"},`+
		`"scan":%d,"dropped":0,"errors":0,"parked":0,"last_error":"","bindings":[{"subscriber":"a%d","position":%d,"next_at":0,"last_pull":1,`+
		`"dropped":0,"errors":0,"parked":0,"last_error":"","judged_after":0,"judged_through":0}]}`,
		i, i%largeQueues, share, largeItems-behind, i%largeAgents, largeItems-behind)
}

func largeItem(line func(string, ...any), id int, at int64) {
	queue, more := 0, ""
	if id%2 == 0 {
		queue = id / 2 % largeQueues
	}
	if id%1009 == 0 && queue%10 == 9 { // the subscriptions of that queue share its items out
		until, attempts, parked := at+600, 1, false
		if id%3 == 0 {
			attempts, parked = 3, true
		}
		more = fmt.Sprintf(`,"leases":[{"subscription":"s%d","owner":"a%[1]d","granted_at":%d,"until":%d,"attempts":%d,"parked":%t}]`, queue, at, until, attempts, parked)
	}
	line(`{"type":"item","id":%d,"queue":"q%d","key":"k%d","payload":{"title":"Build #%[1]d of repo%[3]d has passed","text":%[4]q},"created_at":%[5]d%[6]s}`,
		id, queue, id%50, strings.Repeat("x", 130), at, more)
}

// largeMessage writes 2 KB of Markdown between the person and one of five agents. None is done.
func largeMessage(line func(string, ...any), id int, at int64) {
	from, to := "ann", fmt.Sprint("a", 5+id/mailEvery%5)
	if id/mailEvery%2 == 0 {
		from, to = to, from
	}
	text := "## Plan\n\n" + strings.Repeat("1. Move the next handler to `client.Do`, and run **all** of its tests.\n", 28)
	line(`{"type":"item","id":%d,"queue":"mail:%s","key":null,"payload":{"from":%q,"text":%q},"created_at":%d}`, id, to, from, text, at)
}
