//go:build linux && (amd64 || arm64)

package interop_test

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"strings"
	"sync"
	"syscall"
	"time"
)

// The readers of a round: ann gets every item by hooks, bob and cid share theirs
// under a lease, and fay follows.
func subscriptions() []string { return []string{"all", "shared", "followed"} }

// subscribe binds the readers.
func (r *round) subscribe() {
	r.t.Helper()
	// The readers leave half of their jobs unfinished. Without a limit, their hooks would then bring no more (JOB-1.7).
	shared := []string{"--queue", "q", "--share", "one", "--consume", "on-ack", "--lease", "10m", "--max-attempts", "1000", "--limit", "100000"}
	r.must("subscribe", "all", "--as", "ann", "--queue", "q")
	r.must(append([]string{"subscribe", "shared", "--as", "bob"}, shared...)...)
	r.must("subscribe", "shared", "--as", "cid")
	r.must("subscribe", "followed", "--as", "fay", "--queue", "q")
}

// crew is everybody who is at work on the database.
type crew struct {
	gate  sync.RWMutex // held for reading by those who are at work
	over  bool         // nobody begins again; under the gate
	group sync.WaitGroup
}

// begin sends the crew to work.
func (r *round) begin() {
	for _, work := range []func(){
		r.publish, r.publish, r.accept, r.follow, r.deliver,
		func() { r.read("ann", "all") }, func() { r.read("bob", "shared") }, func() { r.read("cid", "shared") },
	} {
		r.crew.group.Go(func() {
			for r.turn(work) {
				pause(r.t, rand.N(50*time.Millisecond))
			}
		})
	}
}

// turn does some work, unless the crew has gone home.
func (r *round) turn(work func()) bool {
	r.crew.gate.RLock()
	defer r.crew.gate.RUnlock()
	if r.crew.over {
		return false
	}
	work()
	return true
}

// quietly waits until nobody is at work, and does something before they go on.
func (r *round) quietly(do func()) {
	r.relieve(len(r.ends))
	quiet := make(chan struct{})
	go func() {
		r.crew.gate.Lock()
		close(quiet)
	}()
	tick := time.NewTicker(10 * time.Millisecond)
	defer tick.Stop()
	for {
		select {
		case <-quiet:
			defer r.crew.gate.Unlock()
			do()
			return
		case <-tick.C:
			r.askToEnd()
		}
	}
}

// goHome ends the work of the crew.
func (r *round) goHome() {
	r.quietly(func() { r.crew.over = true })
	r.crew.group.Wait()
}

// askToEnd asks those processes to end that would go on for ever, once each.
func (r *round) askToEnd() {
	r.mu.Lock()
	defer r.mu.Unlock()
	for p := range r.alive {
		if p.lasting && p.asked.CompareAndSwap(false, true) {
			p.signal(syscall.SIGTERM)
		}
	}
}

// publish publishes an item or many. Each id that is printed is a promise.
func (r *round) publish() {
	texts := make([]string, 1)
	if rand.IntN(10) == 0 {
		texts = make([]string, 100)
	}
	for i := range texts {
		texts[i] = r.text("item")
	}
	args := []string{"publish", "q", "--lines"}
	one := promise{begun: r.next(), created: r.now(), expires: rand.IntN(20) == 0}
	if one.expires {
		args = []string{"publish", "q", "--expires", "1s"}
		texts = texts[:1]
	}
	cmd := r.command(args...)
	cmd.Stdin = strings.NewReader(`"` + strings.Join(texts, "\"\n\"") + `"`)
	p := r.start(cmd, false)
	<-p.done
	r.blame(p)
	for i := range strings.Count(p.stdout.String(), "\n") {
		r.keep(r.items, texts[i], one)
		r.figures.add("items", 1)
	}
}

// read runs a hook, and acks half of what it got under a lease.
func (r *round) read(who, subscription string) {
	text, _ := r.hook(who)
	r.receive(subscription, text)
	var ids []string
	for _, m := range regexp.MustCompile(`(?m)^\[q#([0-9]+)\]`).FindAllStringSubmatch(text, -1) {
		if rand.IntN(2) == 0 {
			ids = append(ids, m[1])
		}
	}
	if subscription == "shared" && len(ids) > 0 {
		r.run(append([]string{"ack", "--as", who, "--subscription", subscription}, ids...)...)
	}
}

// follow follows until somebody ends it.
func (r *round) follow() {
	p := r.start(r.command("follow", "followed", "--as", "fay"), true)
	<-p.done
	r.blame(p)
	r.receive("followed", p.stdout.String())
}

// accept accepts a prompt for one of a few lanes.
func (r *round) accept() {
	text, one := r.text("prompt"), promise{begun: r.next(), prompt: true}
	p := r.run("outbox", "accept", fmt.Sprint("w", rand.IntN(2)), fmt.Sprint("s", rand.IntN(4)), text)
	if p.code() != laneFull {
		r.blame(p)
	}
	if strings.HasSuffix(p.stdout.String(), "\n") {
		r.keep(r.prompts, text, one)
		r.figures.add("prompts", 1)
	}
}

const laneFull = 4

// deliver is the outbox's worker. While the round's clock is not the machine's, which
// stands still within a process, it delivers what is due and ends.
func (r *round) deliver() {
	args := []string{"outbox", "run", "--drain", "1s"}
	if r.ahead.Load() != 0 {
		args = append(args, "--once")
	}
	p := r.start(r.command(args...), true)
	<-p.done
	r.blame(p)
}

// receiverPlan is what the receiver does in one call after another.
func receiverPlan(random *rand.Rand) (calls []string) {
	for range 2000 {
		call := "read store"
		if random.IntN(4) == 0 {
			odd := []string{"kill", "read store kill", "read store exit:76", "read exit:76", "exit:75", "exit:1"}
			call = odd[random.IntN(len(odd))]
		}
		calls = append(calls, call)
	}
	return calls
}
