//go:build linux && (amd64 || arm64)

package interop_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
)

// promise is an item or a prompt that was acknowledged.
type promise struct {
	begun, acked int64 // moments of the round: the process began, and had answered
	created      int64 // Unix seconds by the round's clock, or a little earlier
	expires      bool
	prompt       bool
}

// replacement is older content that took the place of newer, such as by restore.
type replacement struct {
	copied, done int64 // moments of the round
	inbox        bool  // only the inbox was copied
}

// promises is what was acknowledged in a round, and what came of it.
type promises struct {
	mu       sync.Mutex
	moment   int64                      // counts what happens, so that it has an order
	made     int                        // texts
	items    map[string]promise         // by text
	prompts  map[string]promise         // by text
	got      map[string]map[string]bool // what readers got, by subscription and text
	dropped  map[string]int             // what readers were told, by subscription
	replaced []replacement
	purged   []promise // an item is gone if it was created before, and begun before this was acked
	aged     bool      // the clock has stepped ahead by more than the queue keeps items
	resend   bool      // a copy was put back by hand, which knows nothing of later sends
}

func newPromises() *promises {
	return &promises{items: map[string]promise{}, prompts: map[string]promise{}, got: map[string]map[string]bool{}, dropped: map[string]int{}}
}

// next is a new moment, later than all before.
func (p *promises) next() int64 {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.moment++
	return p.moment
}

// text makes a text that no other item or prompt has.
func (p *promises) text(kind string) string {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.made++
	return fmt.Sprintf("%s-%d;", kind, p.made)
}

// keep notes that a text was acknowledged.
func (p *promises) keep(where map[string]promise, text string, one promise) {
	one.acked = p.next()
	p.mu.Lock()
	defer p.mu.Unlock()
	where[text] = one
}

// receive notes what a reader of a subscription was given.
func (p *promises) receive(subscription, output string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.got[subscription] == nil {
		p.got[subscription] = map[string]bool{}
	}
	for _, text := range regexp.MustCompile(`item-[0-9]+;`).FindAllString(output, -1) {
		p.got[subscription][text] = true
	}
	for _, m := range regexp.MustCompile(`(?m)^tundish: subscription=.* dropped=([0-9]+)`).FindAllStringSubmatch(output, -1) {
		n, _ := strconv.Atoi(m[1]) // it consists of digits
		p.dropped[subscription] += n
	}
}

// broken lists the promises that were not kept. Nobody is at work any more.
func (r *round) broken() (found []string) {
	r.t.Helper()
	r.must("check")
	aside := r.aside()
	for _, subscription := range subscriptions() {
		var lost []string
		for text, item := range r.items {
			if !r.got[subscription][text] && !r.wasPurged(item) && !r.wasReplaced(item, text, aside) {
				lost = append(lost, fmt.Sprintf("%s%+v", text, item))
			}
		}
		if len(lost) > r.dropped[subscription] {
			found = append(found, fmt.Sprintf("%s: %d of %d items never came, and %d were counted as dropped: %s",
				subscription, len(lost), len(r.items), r.dropped[subscription], some(lost)))
		}
	}
	return append(found, r.brokenPrompts(aside)...)
}

// brokenPrompts compares what was accepted with what the receiver has.
func (r *round) brokenPrompts(aside []byte) (found []string) {
	r.t.Helper()
	times := map[string]int{}
	for _, text := range r.stored() {
		times[text]++
	}
	shown := map[string]bool{}
	for line := range strings.Lines(r.must("outbox", "list", "--json").stdout.String()) {
		var e listed
		if err := json.Unmarshal([]byte(line), &e); err != nil {
			r.t.Errorf("%v: %s", err, line)
		}
		shown[e.Text] = true
	}
	var lost, twice []string
	for text, prompt := range r.prompts {
		if times[text] == 0 && !shown[text] && !r.wasReplaced(prompt, text, aside) {
			lost = append(lost, fmt.Sprintf("%s%+v", text, prompt))
		}
	}
	for text, n := range times {
		if n > 1 && !r.resend {
			twice = append(twice, text)
		}
	}
	if len(lost) > 0 {
		found = append(found, fmt.Sprintf("%d of %d prompts are neither delivered nor shown: %s", len(lost), len(r.prompts), some(lost)))
	}
	if len(twice) > 0 {
		found = append(found, fmt.Sprintf("%d prompts were sent again though they had arrived: %s", len(twice), some(twice)))
	}
	return found
}

func some(texts []string) string {
	slices.Sort(texts)
	return strings.Join(texts[:min(10, len(texts))], " ")
}

// wasPurged reports whether a purge has named the item.
func (p *promises) wasPurged(item promise) bool {
	return slices.ContainsFunc(p.purged, func(by promise) bool { return item.created < by.created && item.begun < by.acked })
}

// wasReplaced reports whether the text is younger than a copy that took the place of
// the database, and is kept in a file that was set aside. One that was too old there
// was counted there.
func (p *promises) wasReplaced(one promise, text string, aside []byte) bool {
	return (one.expires || p.aged || bytes.Contains(aside, []byte(text))) && slices.ContainsFunc(p.replaced, func(by replacement) bool {
		return (one.acked > by.copied || by.inbox && one.prompt) && one.begun < by.done
	})
}

// aside reads all files beside the database that were in its place before.
func (r *round) aside() []byte {
	r.t.Helper()
	own := map[string]bool{r.db: true, r.db + "-wal": true, r.db + "-shm": true}
	var all bytes.Buffer
	for _, dir := range []string{filepath.Dir(r.db), r.kept} {
		err := filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
			if err != nil || d.IsDir() || own[path] {
				return err
			}
			text, err := os.ReadFile(path)
			all.Write(text)
			return err
		})
		if err != nil {
			r.t.Error(err)
		}
	}
	return all.Bytes()
}

// figures counts what a run has done.
type figures struct {
	mu sync.Mutex
	of map[string]int
}

func (f *figures) add(what string, n int) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.of[what] += n
}

func (f *figures) String() string {
	f.mu.Lock()
	defer f.mu.Unlock()
	var all []string
	for _, what := range slices.Sorted(maps.Keys(f.of)) {
		all = append(all, fmt.Sprintf("%s %d", what, f.of[what]))
	}
	return strings.Join(all, ", ")
}
